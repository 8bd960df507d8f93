/**
 * The table of all `VolleyContext.create` options, from which `docs/guide/CONFIG.md` is generated. A value passed in the call
 * takes precedence over the environment variable, which takes precedence over the default. Unknown names are errors.
 */

import { nearestName } from "@volley/engine/lib/arguments/edit-distance.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isCloudUrl } from "@volley/engine/lib/files/locations.js";
import { OPTIMIZATION_NAMES } from "@volley/engine/lib/optimizations.js";
import { showValue } from "@volley/engine/lib/text/show-value.js";
import { isPlainObject, isReference } from "@volley/engine/lib/values/plain-object.js";
import { WARNING_CODES, WARNINGS } from "@volley/engine/lib/warning-codes.js";
import { AzureOptionsSchema, GcsOptionsSchema, S3OptionsSchema } from "@volley/engine/wire/store-settings.js";
import { CertificatesSchema } from "@volley/engine/wire/tls.js";
import { startsWithTilde, TILDE_HINT } from "@volley/storage/listing/input-paths.js";
import * as z from "zod";
import type { VolleyOptions } from "./volley-options.js";

interface OptionRow<S extends z.ZodType, D> {
  readonly schema: S;
  /** Undefined if the default is chosen when the context is created, as described in `doc`. */
  readonly default: D;
  /**
   * The environment variable that sets the option. Secrets have none, because the environment is too widely readable.
   */
  readonly env?: string;
  readonly doc: string;
}

const row = <S extends z.ZodType, D extends z.infer<S> | undefined>(
  schema: S,
  value: D,
  env: string | undefined,
  doc: string,
): OptionRow<S, D> => ({
  schema,
  default: value,
  ...(env === undefined ? {} : { env }),
  doc,
});

const count = (max: number) => z.number().int().min(1).max(max);
const milliseconds = (min: number) =>
  z
    .number()
    .int()
    .min(min)
    .max(24 * 3600 * 1000);
const nonEmpty = z.string().min(1);
/** Node would take a URL or `~` for the name of a directory, and create it in the working directory. */
const pathOrUrl = nonEmpty.refine((path) => !startsWithTilde(path), TILDE_HINT);
const isLocal = (path: string) => !/^(?:file:|[a-z][a-z\d+.-]+:\/\/)/i.test(path);
const localPath = pathOrUrl.refine(isLocal, "must be a local path, not a URL");
const outputPath = pathOrUrl.refine(
  (path) => isLocal(path) || isCloudUrl(path),
  "must be a local path, or the URL of an object store such as s3://bucket/key",
);
const variableName = z.string().regex(/^[^=\0]+$/);

export const OPTIONS = {
  master: row(
    z.string(),
    "local[*]",
    "VOLLEY_MASTER",
    "Where tasks run: `local` (one slot), `local[n]`, `local[*]` (one slot per core, or fewer if `executorMemoryMiB` is too small for that), `local-cluster[executors,coresEach,memoryMiBEach]`, `external`, `k8s`, `k8s://https://host:port`, `spark://host:port`, `yarn` or `volley://host:port[,host2:port2]`.",
  ),
  appName: row(z.string().min(1).max(256), "volley", "VOLLEY_APP_NAME", "The application's display name."),
  defaultParallelism: row(
    count(1 << 20).optional(),
    undefined,
    "VOLLEY_DEFAULT_PARALLELISM",
    "The number of partitions to use when none is specified. Defaults to the number of slots, and to at least 2 on a cluster.",
  ),
  executors: row(
    count(1 << 16),
    2,
    "VOLLEY_EXECUTORS",
    "The number of executors to request from a cluster. With `external`, it only determines `defaultParallelism`.",
  ),
  executorCores: row(count(1024), 1, "VOLLEY_EXECUTOR_CORES", "The number of slots of each executor on a cluster."),
  executorMemoryMiB: row(
    count(1 << 24).optional(),
    undefined,
    "VOLLEY_EXECUTOR_MEMORY_MIB",
    "Memory per executor for cached blocks, shuffles and execution, in MiB. Part of it is reserved for the process and its slots. Defaults to half of the machine's (or container's) memory. On a cluster, it defaults to about 360 for each slot, and to at least 1024.",
  ),
  executorEnv: row(
    z
      .union([z.record(variableName, z.string()), z.array(variableName).readonly()], {
        error: "expected an object with string values, or an array of variable names",
      })
      .optional(),
    undefined,
    undefined,
    "Environment variables for executors: an object of names and values, or the names of driver variables to pass on. On a cluster, other variables leave the driver only if a function reads them by name.",
  ),
  unconfiguredPackages: row(
    z.array(nonEmpty).readonly().optional(),
    undefined,
    undefined,
    "The names of packages that executors may load fresh, although the program seems to configure them outside `vc.setup`.",
  ),
  allowMixedNodeVersions: row(
    z.boolean(),
    false,
    "VOLLEY_ALLOW_MIXED_NODE_VERSIONS",
    "Accept executors whose major version of Node differs from the driver's. Operations such as `**` and `Intl` formatting can then give different results on different hosts, so equal keys may be treated as distinct.",
  ),
  dynamicAllocation: row(
    z
      .strictObject({
        minExecutors: z.number().int().min(0).optional(),
        maxExecutors: count(1 << 16).optional(),
        idleTimeoutMs: milliseconds(0).optional(),
      })
      .refine(({ minExecutors = 0, maxExecutors = minExecutors }) => minExecutors <= maxExecutors, {
        error: "minExecutors is greater than maxExecutors",
      })
      .optional(),
    undefined,
    "VOLLEY_DYNAMIC_ALLOCATION",
    "Adds executors while tasks are waiting, up to `maxExecutors` (default: `executors`), and removes those that have been idle for `idleTimeoutMs` (default: 60000), down to `minExecutors` (default: 0). Requests for executors that are no longer needed are withdrawn. It has no effect on `local`, `local[n]` and `external`. The variable holds the object as JSON.",
  ),
  kubernetes: row(
    z
      .strictObject({
        image: nonEmpty.optional(),
        namespace: nonEmpty.optional(),
        context: nonEmpty.optional(),
        serviceAccount: nonEmpty.optional(),
        podStartTimeoutMs: milliseconds(1000).optional(),
        podTemplate: z.union([localPath, z.record(z.string(), z.unknown())]).optional(),
      })
      .optional(),
    undefined,
    undefined,
    "Settings for the `k8s` master: the executors' `image` (default: `node:` with the driver's major version), their `namespace` and `serviceAccount`, the kubeconfig `context`, and a `podTemplate` (an object or the path of a file). A pod that is still pending after `podStartTimeoutMs` (default: 300000) is replaced. The variables `VOLLEY_KUBERNETES_IMAGE`, `VOLLEY_KUBERNETES_NAMESPACE`, `VOLLEY_KUBERNETES_SERVICE_ACCOUNT` and `VOLLEY_KUBERNETES_POD_TEMPLATE` supply defaults.",
  ),
  spark: row(
    z
      .strictObject({
        submit: localPath.optional(),
        conf: z.record(nonEmpty, z.union([z.string(), z.number(), z.boolean()])).optional(),
        node: nonEmpty.optional(),
      })
      .optional(),
    undefined,
    undefined,
    "Settings for the `spark://` and `yarn` masters: the path of spark-submit (`submit`), Spark properties (`conf`) and the path of Node on the workers (`node`).",
  ),
  maxResultSizeMiB: row(
    count(1 << 24),
    1024,
    "VOLLEY_MAX_RESULT_SIZE_MIB",
    "The maximum size of one action's results on the driver, in MiB. An action that exceeds it rejects with RESULT_TOO_LARGE.",
  ),
  localDir: row(
    localPath.optional(),
    undefined,
    "VOLLEY_LOCAL_DIR",
    "Where the application creates its temporary directory for spills and on-disk blocks. Defaults to the system's temporary directory.",
  ),
  maxTaskAttempts: row(
    count(100).optional(),
    undefined,
    "VOLLEY_MAX_TASK_ATTEMPTS",
    "How many times a task is attempted before its job fails. The default is 4, but a local master then retries an error of your function only in a stream.",
  ),
  maxStageAttempts: row(
    count(100).optional(),
    undefined,
    "VOLLEY_MAX_STAGE_ATTEMPTS",
    "How many attempts of a stage may fail because of lost inputs, without any progress in between, before its jobs fail. Defaults to 4, or to the number of local executors plus one if that is higher.",
  ),
  heartbeatIntervalMs: row(
    milliseconds(50),
    1000,
    "VOLLEY_HEARTBEAT_INTERVAL_MS",
    "The interval between an executor's heartbeats, in milliseconds.",
  ),
  executorLossTimeoutMs: row(
    milliseconds(500),
    15_000,
    "VOLLEY_EXECUTOR_LOSS_TIMEOUT_MS",
    "How long an executor may be silent before it is considered lost, in milliseconds. Time during which the application blocks the driver does not count.",
  ),
  decommissionTimeoutMs: row(
    milliseconds(0),
    25_000,
    "VOLLEY_DECOMMISSION_TIMEOUT_MS",
    "How long an executor has after SIGTERM to finish its tasks and migrate its blocks, in milliseconds. With 0 it exits immediately. The default is slightly shorter than the Kubernetes termination grace period.",
  ),
  stopTimeoutMs: row(
    milliseconds(0).optional(),
    undefined,
    "VOLLEY_STOP_TIMEOUT_MS",
    "How long `stop()` waits for writes, requests and timers that tasks left pending, in milliseconds. It rejects if it cuts any off. By default it has no limit. It is also how long a failed action waits for the other rows that have begun, which is 5 seconds by default.",
  ),
  noExecutorsTimeoutMs: row(
    milliseconds(1000).optional(),
    undefined,
    "VOLLEY_NO_EXECUTORS_TIMEOUT_MS",
    "How long jobs wait without any executor before they fail with NO_EXECUTORS, in milliseconds. Defaults to 60000, and to 600000 while the requests to Kubernetes, Spark or YARN are pending, because the cluster may have to add nodes.",
  ),
  lockTimeoutMs: row(
    milliseconds(0),
    1_800_000,
    "VOLLEY_LOCK_TIMEOUT_MS",
    "How long a save waits for another save to the same directory before it fails with OUTPUT_FAILED, in milliseconds.",
  ),
  storageRetryTimeoutMs: row(
    z.number().int().min(1),
    300_000,
    "VOLLEY_STORAGE_RETRY_TIMEOUT_MS",
    "How long requests to a cloud store are repeated while it is unreachable or reports temporary errors, in milliseconds. It applies once the store has answered, so a wrong address is still reported within seconds.",
  ),
  storageRetryMaxDelayMs: row(
    count(15_000),
    15_000,
    "VOLLEY_STORAGE_RETRY_MAX_DELAY_MS",
    "The longest delay between two attempts of a request to a cloud store, in milliseconds. With a lower value, work resumes sooner after an outage, but a store that is throttling gets more requests.",
  ),
  taskTimeoutMs: row(
    z.number().int().min(1).optional(),
    undefined,
    "VOLLEY_TASK_TIMEOUT_MS",
    "How long one attempt of a task may run, in milliseconds. A slower attempt is cancelled and counts as a failure with the code TASK_TIMEOUT. There is no limit by default, or while a debugger is attached.",
  ),
  speculation: row(
    z.boolean(),
    false,
    "VOLLEY_SPECULATION",
    "Start a second attempt of any task that runs much longer than the others in its stage, and use the first result. The side effects of such a task can happen twice.",
  ),
  seed: row(
    z.number().int().optional(),
    undefined,
    "VOLLEY_SEED",
    "Makes `Math.random` in tasks, and sampling without an explicit seed, reproducible across runs. By default each application has a random seed.",
  ),
  optimize: row(
    z.union([z.boolean(), z.strictObject({ disable: z.array(z.enum(OPTIMIZATION_NAMES)).readonly() })], {
      error: `expected true, false or { disable: [...] } with some of ${OPTIMIZATION_NAMES.join(", ")}`,
    }),
    true,
    "VOLLEY_OPTIMIZE",
    `Set to \`false\` to switch off every optimization, or to \`{ disable: [names] }\` to switch off some: ${OPTIMIZATION_NAMES.join(", ")}. Results are the same either way. The names are experimental.`,
  ),
  schedulingMode: row(
    z.enum(["FIFO", "FAIR"]),
    "FIFO",
    "VOLLEY_SCHEDULING_MODE",
    "How concurrent jobs share free slots: FIFO gives priority to the earliest job, and FAIR gives each job a share.",
  ),
  driverHost: row(
    z.string().min(1).max(255).optional(),
    undefined,
    "VOLLEY_DRIVER_HOST",
    "The address at which executors reach the driver. Defaults to this host's name for `external`, to the address that leads to the cluster manager on other clusters, and to 127.0.0.1 for local masters, where a non-loopback address requires `tls` or `insecure: true`.",
  ),
  driverBindHost: row(
    z.string().min(1).max(255).optional(),
    undefined,
    "VOLLEY_DRIVER_BIND_HOST",
    "The address that the driver listens on, such as 0.0.0.0 in a container. Defaults to `driverHost`, or on a cluster to all addresses if that is a name that this machine resolves to loopback.",
  ),
  driverPort: row(
    z.number().int().min(0).max(65535),
    0,
    "VOLLEY_DRIVER_PORT",
    "The port that the driver listens on. 0 picks a free port.",
  ),
  driverAdvertisePort: row(
    count(65535).optional(),
    undefined,
    "VOLLEY_DRIVER_ADVERTISE_PORT",
    "The port at which the executors of a cluster reach the driver, if a NAT translates `driverPort`.",
  ),
  metricsPort: row(
    count(65535).optional(),
    undefined,
    "VOLLEY_METRICS_PORT",
    "A port on which the driver serves only the Prometheus endpoint `/metrics`, over plain HTTP, to other machines. If `uiSecretFile` is set, requests need that bearer token.",
  ),
  metricsHost: row(
    nonEmpty.optional(),
    undefined,
    "VOLLEY_METRICS_HOST",
    "The address on which `metricsPort` is opened. By default it is loopback with a local master, and all IPv4 addresses on a cluster.",
  ),
  allowedHosts: row(
    z
      .array(z.string().regex(/^[\w.-]+$/, "must be a host name, without a scheme or a port"))
      .readonly()
      .optional(),
    undefined,
    "VOLLEY_ALLOWED_HOSTS",
    "More host names by which the web UI and `metricsPort` may be reached, such as that of a proxy. `metricsPort` always allows IP addresses and the names of Kubernetes services (`name`, `name.namespace.svc`). In the variable, separate the names with commas.",
  ),
  uiPort: row(
    z.number().int().min(0).max(65535).optional(),
    undefined,
    "VOLLEY_UI_PORT",
    "The port of the web UI, which shows jobs, stages, executors and cached data. The UI is off unless this is set. 0 picks a free port, and if the port is in use, the following ones are tried. The URL is printed to stderr and available as `vc.uiWebUrl`.",
  ),
  uiHost: row(
    nonEmpty.optional(),
    undefined,
    "VOLLEY_UI_HOST",
    "The address that the web UI listens on, such as 0.0.0.0 behind a proxy on another host. An address that other machines can reach requires `allowedHosts`. Defaults to 127.0.0.1, or to the driver's address if `tls` is set.",
  ),
  tls: row(
    CertificatesSchema.optional(),
    undefined,
    undefined,
    "Certificates for TLS between the driver and executors, instead of the pre-shared key that clusters use by default: the private key, the certificate and the certificate authority that signed both sides' certificates, each as a PEM string or file path. The certificate must be valid for the host names they use to reach each other (`driverHost` with a local master).",
  ),
  insecure: row(
    z.boolean(),
    false,
    undefined,
    "Allow listening on a non-loopback address without TLS, and switch off the default encryption on a cluster. Anyone who can read or modify the traffic can then run code on this machine.",
  ),
  secret: row(
    z.string().min(16).max(256).optional(),
    undefined,
    undefined,
    "The secret shared with executors on other machines. With `external`, it must have at least 32 characters. By default each application generates its own and passes it to its executors over a private channel.",
  ),
  secretFile: row(
    localPath.optional(),
    undefined,
    "VOLLEY_SECRET_FILE",
    "A file that contains the secret, as created by `volley secret`. `external` and `volley://` need it (or `secret`). Other users must not be able to read it.",
  ),
  s3: row(
    S3OptionsSchema.optional(),
    undefined,
    undefined,
    "How to reach `s3://` URLs. Omitted fields come from the AWS SDK's usual sources on the driver, such as the `AWS_*` variables and profiles. With an `endpoint`, `forcePathStyle` defaults to true. `serverSideEncryption` and `sseKmsKeyId` are sent with every object that is written.",
  ),
  gcs: row(
    GcsOptionsSchema.optional(),
    undefined,
    undefined,
    "How to reach `gs://` URLs: another `endpoint`, such as an emulator's, and the `projectId`. The driver uses Application Default Credentials.",
  ),
  azure: row(
    AzureOptionsSchema.optional(),
    undefined,
    undefined,
    "How to reach `abfss://` and `az://` URLs: the storage `account`, its `accountKey` or a `sasToken`, and another `endpoint`. Omitted fields come from the `AZURE_STORAGE_*` variables, and otherwise the driver signs in with Microsoft Entra ID.",
  ),
  uiSecretFile: row(
    localPath.optional(),
    undefined,
    "VOLLEY_UI_SECRET_FILE",
    "A file, as created by `volley secret`, with a bearer token that grants read-only access to the web UI's server, including the Prometheus endpoint `/metrics`.",
  ),
  eventLogMaxFileSizeMiB: row(
    z.number().positive(),
    128,
    "VOLLEY_EVENT_LOG_MAX_FILE_SIZE_MIB",
    "The size at which the event log continues in a new file.",
  ),
  eventLogMaxFiles: row(
    z.number().int().min(2),
    10,
    "VOLLEY_EVENT_LOG_MAX_FILES",
    "The number of event log files to keep per application: the first one and the newest ones.",
  ),
  eventLogDir: row(
    outputPath.optional(),
    undefined,
    "VOLLEY_EVENT_LOG_DIR",
    "The directory to write the application's event log to, as JSON Lines. It can be in an object store, such as `s3://bucket/logs`.",
  ),
  reportFile: row(
    outputPath,
    undefined,
    "VOLLEY_REPORT_FILE",
    "An HTML file, on disk or in an object store, to write when the application ends. It contains all pages of the web UI and opens without a server. An existing file is replaced.",
  ),
  debug: row(
    z.boolean(),
    undefined,
    "VOLLEY_DEBUG",
    "Run local executors as threads of the driver's process, so that breakpoints in tasks stop. A crash in a task then ends that process. By default, it is on if Node was started with an `--inspect` flag or by the debugger of VS Code.",
  ),
  profile: row(
    z.boolean(),
    false,
    "VOLLEY_PROFILE",
    "Sample tasks with V8's CPU profiler, and show a flame graph for each stage in the web UI. Without `uiPort`, `reportFile` or `profileFile`, the report is written to `volley-report.html`.",
  ),
  profileFile: row(
    outputPath,
    undefined,
    "VOLLEY_PROFILE_FILE",
    "A `.cpuprofile` file, on disk or in an object store, to write the merged profile of all tasks to when the application ends. It turns `profile` on. An existing file is replaced.",
  ),
  progress: row(
    z.boolean().optional(),
    undefined,
    "VOLLEY_PROGRESS",
    "Show a progress line on stderr. By default it is shown only on a terminal and outside CI.",
  ),
  logLevel: row(
    z.enum(["silent", "error", "warn", "info", "debug"]),
    "warn",
    "VOLLEY_LOG_LEVEL",
    "The minimum level of the log messages that Volley writes to stderr. `volley submit` defaults to `info` if stderr is not a terminal.",
  ),
  warnings: row(
    z.union([z.enum(["strict"]), z.partialRecord(z.enum(WARNING_CODES), z.enum(["ignore", "warn", "error"]))], {
      error: 'expected "strict", or an object that maps codes of warnings to "ignore", "warn" or "error"',
    }),
    undefined,
    "VOLLEY_WARNINGS",
    'Maps codes of warnings, which are experimental, to `"ignore"`, `"warn"` or `"error"`. `"warn"` also lowers an error for a wrong answer, after a false alarm. `"strict"` makes an error of each loss that the program asked for, such as a late row. An error fails the action before it commits output.',
  ),
} as const satisfies Record<string, OptionRow<z.ZodType, unknown>>;

export type OptionName = keyof typeof OPTIONS;

/** The options type derived from the table. `npm run docs` generates `VolleyOptions`, its expanded form for editors. */
type OptionsOfTable = { readonly [K in OptionName]?: z.infer<(typeof OPTIONS)[K]["schema"]> | undefined };
/** Fails to compile when the two differ. */
type Same<A, B> = [A, B] extends [B, A]
  ? keyof A extends keyof B
    ? keyof B extends keyof A
      ? true
      : never
    : never
  : never;
const _same: Same<VolleyOptions, OptionsOfTable> = true;
/** With defaults filled in. */
export type ResolvedOptions = {
  readonly [K in OptionName]: (typeof OPTIONS)[K]["default"] extends undefined
    ? z.infer<(typeof OPTIONS)[K]["schema"]> | undefined
    : z.infer<(typeof OPTIONS)[K]["schema"]>;
};
export type OptionSource = "call" | "environment" | "default";

/** Fills in environment and defaults; throws INVALID_OPTION. `env` is process.env in programs. */
export function resolveOptions(
  given: VolleyOptions,
  env: Readonly<Record<string, string | undefined>>,
): ResolvedOptions {
  return Object.freeze(
    Object.fromEntries(explainOptions(given, env).map(({ name, value }) => [name, value])),
  ) as ResolvedOptions;
}

/** Returns every option with its value and the source of that value. */
export function explainOptions(
  given: VolleyOptions,
  env: Readonly<Record<string, string | undefined>>,
): readonly { readonly name: OptionName; readonly value: unknown; readonly source: OptionSource }[] {
  if (typeof given !== "object" || given === null || Array.isArray(given))
    throw new VolleyError("INVALID_OPTION", "options must be an object");
  for (const name of Object.keys(given)) {
    if (!Object.hasOwn(OPTIONS, name)) throw unknownOption(name);
  }
  return (Object.keys(OPTIONS) as OptionName[]).map((name) => resolveOption(name, given[name], env));
}

function resolveOption(
  name: OptionName,
  value: unknown,
  env: Readonly<Record<string, string | undefined>>,
): { name: OptionName; value: unknown; source: OptionSource } {
  const option: OptionRow<z.ZodType, unknown> = OPTIONS[name];
  if (value !== undefined)
    return { name, value: check(name, option.schema, value, `the option ${name}`), source: "call" };
  const text = option.env === undefined ? undefined : env[option.env];
  if (text !== undefined && text !== "")
    return {
      name,
      value: check(name, option.schema, parseEnvValue(option.schema, text), `the environment variable ${option.env}`),
      source: "environment",
    };
  return { name, value: option.default, source: "default" };
}

function check(name: OptionName, schema: z.ZodType, value: unknown, what: string): unknown {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const unknownCodes =
    name === "warnings" && isReference(value) && isPlainObject(value)
      ? Object.keys(value).filter((code) => !(code in WARNINGS))
      : [];
  if (unknownCodes.length > 0)
    throw new VolleyError(
      "INVALID_OPTION",
      `${what} names ${unknownCodes.join(", ")}, which docs/guide/WARNINGS.md does not list. The changelog says what has replaced a code`,
    );
  const shown = ["secret", "tls", "executorEnv", "s3", "gcs", "azure"].includes(name)
    ? ""
    : ` (received ${shorten(value)})`;
  throw new VolleyError(
    "INVALID_OPTION",
    `${what} is not valid: ${result.error.issues[0]?.message ?? "wrong value"}${shown}`,
  );
}

function shorten(value: unknown): string {
  const text = typeof value === "string" ? JSON.stringify(value) : showValue(value);
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}

/** Parses an environment variable as its option's type: a number, a boolean, a comma-separated list, JSON or a string. */
function parseEnvValue(schema: z.ZodType, text: string): unknown {
  const base = schema instanceof z.ZodOptional ? schema.unwrap() : schema;
  if (base instanceof z.ZodNumber) return text.trim() === "" ? text : Number(text);
  if (base instanceof z.ZodReadonly) return text.split(",").map((item) => item.trim());
  if (base instanceof z.ZodObject || (base instanceof z.ZodUnion && text.startsWith("{"))) return parseJsonOrText(text);
  if (base instanceof z.ZodBoolean || base instanceof z.ZodUnion)
    return text === "true" || text === "1" ? true : text === "false" || text === "0" ? false : text;
  return text;
}

function parseJsonOrText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The option's schema then rejects the text.
    return text;
  }
}

function unknownOption(name: string): VolleyError {
  const names = Object.keys(OPTIONS);
  const nearest = nearestName(name, names);
  const hint = nearest === undefined ? `; the available options are ${names.join(", ")}` : `; did you mean ${nearest}?`;
  return new VolleyError("INVALID_OPTION", `unknown option ${JSON.stringify(name.slice(0, 80))}${hint}`);
}
