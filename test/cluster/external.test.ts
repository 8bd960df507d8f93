/** Bad input, faults and security of the `external` master, with executors on loopback. */

import { spawn } from "node:child_process";
import { hkdfSync } from "node:crypto";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpsServer, get } from "node:https";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";
import { Authority } from "../kit/certificates.js";
import { PACKAGE_ENTRY } from "../kit/script-process.js";
import { type BootProcess, boot } from "./boot-process.js";

const SECRET = "a secret of more than thirty-two characters".replaceAll(" ", "-");
const POLLING = { timeout: 30_000 };
const directory = mkdtempSync(join(tmpdir(), "cluster-external-"));
const dir = join(directory, "work");
const secretFile = fileWith("secret", `${SECRET}\n`);
const processes: BootProcess[] = [];
const servers: Server[] = [];

/** The documented key derivation, written independently of Volley's. */
const psk = Buffer.from(hkdfSync("sha256", SECRET, "", "volley tls 1", 32));
const PROTOCOL = { minVersion: "TLSv1.3", ciphers: "TLS_AES_128_GCM_SHA256" } as const;

afterEach(async () => {
  for (const server of servers.splice(0)) server.close();
  for (const { child } of processes) child.kill("SIGINT");
  await Promise.all(processes.splice(0).map(({ ended }) => ended));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function fileWith(name: string, text: string, mode = 0o600): string {
  writeFileSync(join(directory, name), text);
  chmodSync(join(directory, name), mode);
  return join(directory, name);
}

function startDriver(options: VolleyOptions = {}): Promise<VolleyContext> {
  const common = { master: "external", driverHost: "127.0.0.1", executorMemoryMiB: 256, progress: false };
  return VolleyContext.create({ ...common, secretFile, ...options });
}

function startExecutor(driver: string, options: object = {}): BootProcess {
  const started = boot({ driver, secretFile, dir, ...options });
  processes.push(started);
  return started;
}

async function listen(server: Server): Promise<string> {
  servers.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const failsWith = (code: string) => ({ code: 1, stderr: expect.stringContaining(code) });

describe("the secret", () => {
  it.each([
    ["is missing", () => join(directory, "missing"), /cannot read the secret file/],
    ["is too short", () => fileWith("short", "short"), /at least 32 characters/],
    ["can be read by everyone", () => fileWith("public", SECRET, 0o644), /chmod 600/],
  ])("is rejected if its file %s", async (_problem, file, message) => {
    await expect(startDriver({ secretFile: file() })).rejects.toMatchObject({ code: "INVALID_OPTION", message });
  });

  it("must match, and the key is derived as documented", async () => {
    await using vc = await startDriver({ secretFile: fileWith("group", SECRET, 0o440) });
    const wrong = startExecutor(vc.driverAddress, { secretFile: fileWith("other", "x".repeat(40)) });
    expect(await wrong.ended).toEqual(failsWith("TLS_REFUSED"));
    const statusOf = (authorization: string) =>
      new Promise((resolve, reject) => {
        const tls = {
          ...PROTOCOL,
          pskCallback: () => ({ psk, identity: "volley" }),
          checkServerIdentity: () => undefined,
        };
        const options = { ...tls, agent: false, headers: { authorization } };
        get(`https://${vc.driverAddress}/v1/archives/none`, options, (response) =>
          resolve(response.resume().statusCode),
        ).on("error", reject);
      });
    expect([await statusOf("Bearer wrong"), await statusOf(`Bearer ${SECRET}`)]).toEqual([401, 410]);
    await expect(fetch(`http://${vc.driverAddress}/v1/program`)).rejects.toThrow();
  });
});

describe("certificates", () => {
  const authority = new Authority("test authority");
  const { key, cert } = authority.issue({ names: ["127.0.0.1"] });
  const tls = { key: fileWith("key", key), cert: fileWith("cert", cert), ca: fileWith("ca", authority.cert) };

  it("replace the pre-shared key if both sides have them", async () => {
    await using vc = await startDriver({ tls });
    expect(await startExecutor(vc.driverAddress).ended).toEqual(failsWith("TLS_REFUSED"));
    startExecutor(vc.driverAddress, { tls });
    expect(await vc.range(0, 10).sum()).toBe(45);
  });

  it("do not let a server without the key pose as the driver, even if the host trusts them", async () => {
    let requests = 0;
    const driver = await listen(createHttpsServer({ key, cert }, (_, response) => response.end(String(requests++))));
    const { ended } = boot({ driver, secretFile, dir }, [], { NODE_EXTRA_CA_CERTS: tls.ca });
    expect(await ended).toEqual(failsWith("TLS_REFUSED"));
    expect(requests).toBe(0);
  });
});

describe("an executor", () => {
  it("gives up on a driver that does not appear", async () => {
    const address = await listen(createServer());
    servers.pop()?.close();
    expect(await startExecutor(address, { waitMs: 300 }).ended).toEqual(failsWith("DRIVER_UNREACHABLE"));
  });

  it.each([
    ["another program format", { format: 99 }, "VERSION_MISMATCH"],
    ["a newer Node", { node: "999.0" }, "VERSION_MISMATCH"],
    ["a path that leaves its directory", { files: { "../../escaped": "" } }, "PROTOCOL"],
  ])("rejects a program with %s", async (_problem, fields, code) => {
    const program = gzipSync(JSON.stringify({ format: 1, node: "20.0", launcher: "/a", files: {}, ...fields }));
    const driver = createHttpsServer({ ...PROTOCOL, pskCallback: () => psk }, (_, response) => response.end(program));
    expect(await startExecutor(await listen(driver), { dir: directory }).ended).toEqual(failsWith(code));
    expect(readdirSync(directory).filter((name) => /^volley-|^escaped/.test(name))).toEqual([]);
  });

  it("dials any name, encrypts its traffic, hides the secret, and leaves at once if it is the last", async () => {
    // An executor that waited for this timeout would outlast the test.
    const decommissionTimeoutMs = 600_000;
    await using vc = await startDriver({
      driverBindHost: "0.0.0.0",
      driverHost: "driver.example",
      decommissionTimeoutMs,
    });
    const [host, port] = vc.driverAddress.split(":");
    expect(host).toBe("driver.example");
    const traffic: Buffer[] = [];
    const proxy = createServer((client) => {
      const driver = connect(Number(port), "127.0.0.1");
      for (const [from, to] of [
        [client, driver],
        [driver, client],
      ] as const)
        from
          .on("data", (chunk) => traffic.push(chunk))
          .on("error", () => to.destroy())
          .pipe(to);
    });
    const { child, ended } = startExecutor(await listen(proxy), { secretFile: undefined });
    child.stdin?.write(`${SECRET}\n`);
    const rows = vc
      .parallelize(["plain text"], 1)
      .map((text) => [text, process.pid] as const)
      .cache();
    const [[text, pid]] = (await rows.collect()) as [[string, number]];
    const processFiles = process.platform === "linux" ? ["cmdline", "environ"] : [];
    const visible = [pid, child.pid].flatMap((each) =>
      processFiles.map((file) => readFileSync(`/proc/${each}/${file}`)),
    );
    const exposed = Buffer.concat([...traffic, ...visible]);
    expect(traffic.length).toBeGreaterThan(0);
    expect([SECRET, text, psk.toString("hex")].filter((each) => exposed.includes(each))).toEqual([]);
    child.kill("SIGTERM");
    expect(await ended).toEqual({ code: 0, stderr: "" });
  });

  it("is restarted after a task has crashed it, and works without TLS if both sides ask for that", async () => {
    await using vc = await startDriver({ insecure: true, logLevel: "silent" });
    startExecutor(vc.driverAddress, { insecure: true });
    const marker = join(directory, "crashed");
    const attempts = vc.parallelize([1], 1).map(() => {
      const { existsSync, writeFileSync } = process.getBuiltinModule("node:fs");
      if (existsSync(marker)) return "second";
      writeFileSync(marker, "");
      return String(process.kill(process.pid, "SIGABRT"));
    });
    expect(await attempts.collect()).toEqual(["second"]);
  });

  it("exits and removes its files when the driver is killed", async () => {
    const script = `const { VolleyContext } = await import(${JSON.stringify(PACKAGE_ENTRY)});
      const vc = await VolleyContext.create({ master: "external", driverHost: "127.0.0.1" });
      console.log(vc.driverAddress);
      await vc.range(0, 10).count();
      process.kill(process.pid, "SIGKILL");`;
    const env = { ...process.env, VOLLEY_SECRET_FILE: secretFile };
    const driver = spawn(process.execPath, ["--input-type=module", "-e", script], {
      env,
      stdio: ["ignore", "pipe", "inherit"],
    });
    const [address] = await once(createInterface({ input: driver.stdout }), "line");
    const { ended } = startExecutor(address);
    expect(await once(driver, "exit")).toEqual([null, "SIGKILL"]);
    expect((await ended).code).toBe(0);
    expect(readdirSync(dir)).toEqual([]);
  });

  it("exits and removes its files when its launcher is killed", async () => {
    await using vc = await startDriver({ logLevel: "silent" });
    const { child, ended } = startExecutor(vc.driverAddress);
    await expect.poll(() => vc.statusTracker.getExecutorInfos().length, POLLING).toBe(1);
    child.kill("SIGKILL");
    await ended;
    expect(readdirSync(dir)).toEqual([]);
  });
});
