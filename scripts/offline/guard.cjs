/**
 * Preloaded into every Node process and thread of a test run. It refuses a connection that would leave this machine, before
 * any packet or DNS query is sent, and records it, because cloud SDKs swallow such errors. See environment.mjs.
 */
const { ChildProcess } = require("node:child_process");
const fs = require("node:fs");
const net = require("node:net");
const os = require("node:os");

const VARIABLE = "TEST_NETWORK_GUARD";
const PRELOAD = `--require ${JSON.stringify(__filename)}`;
const INSTALLED = Symbol.for("volley.tests.networkGuard");
/** Installing packages is the only exception. */
const PACKAGE_MANAGER = /[\\/](npm|npx|pnpm|yarn|corepack)(-cli|-[\d.]+)?(\.[cm]?js)?$/;
/** No DNS server knows these names (RFC 6761), so tests use them for a host that does not exist. */
const RESERVED_NAME = /\.(invalid|test|example)\.?$/i;

/** Returns the network namespace of this process, or "" on a system that has none. */
function networkNamespace() {
  return fs.existsSync("/proc/self/ns/net") ? fs.readlinkSync("/proc/self/ns/net") : "";
}

/** Allows loopback, this machine's own addresses, and the subnets of the interfaces that the tests have created. */
function isLocalAddress(address, knownInterfaces) {
  const local = new net.BlockList();
  local.addSubnet("127.0.0.0", 8);
  local.addAddress("0.0.0.0");
  local.addSubnet("::", 127, "ipv6");
  const family = net.isIPv6(address) ? "ipv6" : "ipv4";
  if (local.check(address, family)) return true;
  for (const [name, addresses] of Object.entries(os.networkInterfaces()))
    for (const own of addresses) {
      const version = own.family === "IPv4" ? "ipv4" : "ipv6";
      if (knownInterfaces.includes(name)) local.addAddress(own.address, version);
      else local.addSubnet(own.address, Number(own.cidr.split("/")[1]), version);
    }
  return local.check(address, family);
}

function isLocalName(name) {
  return /(^|\.)localhost\.?$/i.test(name) || name.toLowerCase() === os.hostname().toLowerCase();
}

/** The variable is read each time, because a worker of Vitest changes it. A test may also have removed it. */
function currentSetting(initial) {
  return process.env[VARIABLE] ?? initial;
}

function guardConnections(setting) {
  const { interfaces } = JSON.parse(setting);
  const { connect } = net.Socket.prototype;
  net.Socket.prototype.connect = function guardedConnect(...given) {
    // `net.connect` passes its normalized arguments as one array.
    const [first, second] = Array.isArray(given[0]) ? given[0] : given;
    const options = typeof first === "object" ? first : { port: first, host: typeof second === "string" ? second : "" };
    const host = options.host || "localhost";
    const refusal = (target) => {
      const message = `a test tried to connect to ${target}:${options.port}, which is not on this machine`;
      fs.appendFileSync(JSON.parse(currentSetting(setting)).log, `${message}\n`);
      return Object.assign(new Error(message), { code: "ENETUNREACH" });
    };
    const fail = (error) => {
      // Writes wait for the connection instead of failing with an error of their own.
      Object.assign(this, { connecting: true });
      process.nextTick(() => this.destroy(error));
      return this;
    };
    if (options.path) return connect.apply(this, given);
    if (net.isIP(host)) return isLocalAddress(host, interfaces) ? connect.apply(this, given) : fail(refusal(host));
    if (options.lookup === undefined && RESERVED_NAME.test(host))
      return fail(Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: "ENOTFOUND", hostname: host }));
    if (options.lookup === undefined && !isLocalName(host)) return fail(refusal(host));
    this.on("lookup", (error, address) => {
      if (!error && !isLocalAddress(address, interfaces)) this.destroy(refusal(address));
    });
    return connect.apply(this, given);
  };
}

/** Tests and executors choose the environments of their children, so the guard adds itself to each. */
function guardChildren(setting) {
  const spawn = ChildProcess.prototype["spawn"];
  ChildProcess.prototype["spawn"] = function guardedSpawn(options) {
    const pairs = options.envPairs ?? [];
    const nodeOptions = pairs.find((pair) => pair.startsWith("NODE_OPTIONS=")) ?? "NODE_OPTIONS=";
    const others = pairs.filter((pair) => pair !== nodeOptions);
    if (!others.some((pair) => pair.startsWith(`${VARIABLE}=`))) others.push(`${VARIABLE}=${currentSetting(setting)}`);
    const preloading = nodeOptions.includes(PRELOAD) ? nodeOptions : `${nodeOptions} ${PRELOAD}`;
    return spawn.call(this, { ...options, envPairs: [...others, preloading] });
  };
}

/** Google's library has no variable that keeps it from reading the credentials in the home directory. */
function hideFile(hidden) {
  const { existsSync } = fs;
  fs.existsSync = (path) => path !== hidden && existsSync(path);
}

function install() {
  const setting = process.env[VARIABLE];
  if (setting === undefined || net[INSTALLED]) return;
  net[INSTALLED] = true;
  const settings = JSON.parse(setting);
  guardChildren(setting);
  hideFile(settings.googleCredentials);
  // Another namespace is one that a test has made.
  if (settings.namespace === networkNamespace() && !PACKAGE_MANAGER.test(process.argv[1] ?? ""))
    guardConnections(setting);
}

install();
module.exports = { VARIABLE, PRELOAD, networkNamespace };
