/** Keeps tests on this machine: without the user's cloud credentials, metadata lookups or outside connections. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { homedir, networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import guard from "./guard.cjs";

const CLOUD_VARIABLE = /^(AWS|AZURE|GOOGLE|GCLOUD|GCE|CLOUDSDK|IDENTITY|MSI|KUBERNETES)_|^STORAGE_EMULATOR_HOST$/i;

/** Changes the environment of this process, which the processes of the tests inherit. */
export function hideCloudCredentials() {
  const { env } = process;
  for (const name of Object.keys(env)) {
    if (CLOUD_VARIABLE.test(name)) delete env[name];
  }
  const missing = join(import.meta.dirname, "no-credentials");
  Object.assign(env, {
    AWS_CONFIG_FILE: missing,
    AWS_SHARED_CREDENTIALS_FILE: missing,
    AWS_EC2_METADATA_DISABLED: "true",
    METADATA_SERVER_DETECTION: "none",
    CLOUDSDK_CONFIG: missing,
    // Without a project, Google's SDK runs `gcloud`, which is no Node process and so could look for the metadata server.
    GOOGLE_CLOUD_PROJECT: "volley-tests",
    // This excludes the managed identity and the accounts of Azure's command-line tools.
    AZURE_TOKEN_CREDENTIALS: "EnvironmentCredential",
    KUBECONFIG: missing,
  });
}

/** A contributor's proxy cannot reach the servers of the tests. Package managers still need it. */
function bypassProxies() {
  const { env } = process;
  const proxies = Object.entries(env).filter(([name]) => /^(https?|all|no)_proxy$/i.test(name));
  for (const [name] of proxies) delete env[name];
  for (const [name, value] of proxies) {
    const setting = { http: "proxy", https: "https_proxy", no: "noproxy" }[name.toLowerCase().split("_")[0]];
    if (setting !== undefined) env[`npm_config_${setting}`] ??= value;
  }
  env.VOLLEY_TEST_PROXIES ??= JSON.stringify(Object.fromEntries(proxies));
}

function preloadGuard() {
  const { env } = process;
  const configuration = process.platform === "win32" ? (env.APPDATA ?? "") : join(homedir(), ".config");
  Object.assign(env, {
    NODE_OPTIONS: `${env.NODE_OPTIONS?.replace(guard.PRELOAD, "") ?? ""} ${guard.PRELOAD}`.trim(),
    [guard.VARIABLE]: JSON.stringify({
      log: logOfProcess(),
      namespace: guard.networkNamespace(),
      interfaces: Object.keys(networkInterfaces()),
      googleCredentials: join(configuration, "gcloud", "application_default_credentials.json"),
    }),
  });
}

function logOfProcess() {
  return join(tmpdir(), `volley-refused-connections-${process.pid}`);
}

/** Gives this process and its children their own record, so that a refusal is blamed on the right test. */
export function recordSeparately() {
  process.env[guard.VARIABLE] = JSON.stringify({ ...JSON.parse(process.env[guard.VARIABLE]), log: logOfProcess() });
}

/** Throws if a connection has been refused since the last call. */
export function requireNoRefusals() {
  const { log } = JSON.parse(process.env[guard.VARIABLE]);
  if (!existsSync(log)) return;
  const refusals = new Set(readFileSync(log, "utf8").trim().split("\n"));
  rmSync(log);
  throw new Error([...refusals].join("\n"));
}

/** The global setup for Vitest. */
export default function setup() {
  hideCloudCredentials();
  bypassProxies();
  preloadGuard();
}
