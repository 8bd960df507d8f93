/**
 * IPC messages between a local master and the executor processes that it starts. Secrets are sent over this channel,
 * never through argv, the environment or a file. Both ends validate messages with these schemas.
 *
 * Parent to child:
 * - `{ type: "config", config }`: the first message. The executor then starts its server.
 * - `{ type: "stop", reason, timeoutMs }`: shut down cleanly, after waiting at most `timeoutMs` for work that tasks
 *   left pending.
 * - `{ type: "leave" }`: decommission, as on SIGTERM, which on Windows would end the process at once.
 * - `{ type: "outputWritten" }`: the last `output` has been written, so the next one may follow.
 *
 * Child to parent:
 * - `{ type: "failed", code, message }`: the executor cannot start or continue, and is about to exit.
 * - `{ type: "output", chunks }`: what tasks have printed, for the driver's stdout and stderr.
 * - `{ type: "draining" }`: the executor has received `stop` and is waiting for pending work.
 * - `{ type: "drained", warnings }`: that wait is over. The warnings describe work that was cut off.
 *
 * If the channel closes, the driver is gone. The executor exits immediately, removing `localDir` and then
 * `applicationDir` if it is empty.
 */
import * as z from "zod";
import { ERRORS, type ErrorCode } from "../lib/errors.js";
import { TlsSchema } from "./tls.js";

const text = z.string().min(1).max(4096);
const codes = Object.keys(ERRORS) as [ErrorCode, ...ErrorCode[]];

const TerminalSchema = z.strictObject({ columns: z.number().optional(), rows: z.number().optional() });
const TerminalsSchema = z.strictObject({ stdout: TerminalSchema.optional(), stderr: TerminalSchema.optional() });
/** The sizes of those of the driver's streams that are terminals. */
export type Terminals = z.infer<typeof TerminalsSchema>;

const OutputChunkSchema = z.strictObject({ stream: z.enum(["stdout", "stderr"]), latin1: z.string() });
/** Printed bytes, each as one character, because the channel carries JSON. */
export type OutputChunk = z.infer<typeof OutputChunkSchema>;

export const ExecutorConfigSchema = z.strictObject({
  /** `http://127.0.0.1:4040` (`https:` with `tls`), no path. */
  driverUrl: text,
  applicationId: text,
  /**
   * The application's executor secret. Callers of this executor must present it, and the executor presents it to the
   * driver and to other executors.
   */
  secret: z.string().min(16).max(256),
  executorId: text,
  /** Unique for each process ever started under this id. */
  incarnation: text,
  /** The address at which the driver and other executors reach this one. */
  host: text,
  /** The address to bind to. Defaults to `host`. */
  bindHost: text.optional(),
  /** Defaults to any free port. */
  port: z.number().int().min(0).max(65535).optional(),
  /** The port at which others reach this executor, if a NAT translates it. */
  advertisedPort: z.number().int().min(1).max(65535).optional(),
  /** See `ExecutorAddress`. */
  isBesideDriver: z.boolean().optional(),
  /** Set if the parent process is a launcher on a cluster host, rather than the driver. */
  remote: z
    .strictObject({
      /** The executor stops when the driver has been unreachable for this long. */
      driverSilenceMs: z.number().min(0),
      /** The directory under which the driver's files are unpacked, each at its absolute path on the driver. */
      root: text,
    })
    .optional(),
  /** Set if the parent process is the driver, which then writes what tasks print. */
  terminals: TerminalsSchema.optional(),
  /** The registered names of the functions that the first slot calls when it starts. */
  preloads: z.array(text).optional(),
  /** Enables TLS on both ends of each connection. */
  tls: TlsSchema.optional(),
  /** Allows a non-loopback `host` without TLS. */
  insecure: z.boolean().optional(),
  slots: z.number().int().min(1).max(4096),
  /** Budget for blocks and execution together, in bytes. */
  memoryBytes: z
    .number()
    .int()
    .min(1 << 20),
  /** The V8 heap size of one slot in MiB, excluding blocks. Defaults to a share of the machine's memory. */
  slotHeapMiB: z
    .number()
    .int()
    .min(32)
    .max(1 << 20)
    .optional(),
  /**
   * The grace period after SIGTERM, during which tasks may finish and blocks are migrated. With 0, the executor exits
   * immediately.
   */
  decommissionMs: z
    .number()
    .int()
    .min(0)
    .max(24 * 3600 * 1000),
  /** This executor's private directory, which it creates with mode 0700 and removes on exit. */
  localDir: text,
  /** The application's directory, parent of `localDir`. */
  applicationDir: text,
});
export type ExecutorConfig = z.infer<typeof ExecutorConfigSchema>;

const SlotSettingsSchema = ExecutorConfigSchema.pick({
  executorId: true,
  localDir: true,
  remote: true,
  terminals: true,
  preloads: true,
  slots: true,
  memoryBytes: true,
  slotHeapMiB: true,
});
/** What an executor needs to start its first slot. A local master knows that before its driver listens. */
export type SlotSettings = z.infer<typeof SlotSettingsSchema>;

export const ToExecutorSchema = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("prepare"), config: SlotSettingsSchema }),
  z.strictObject({ type: z.literal("config"), config: ExecutorConfigSchema }),
  z.strictObject({ type: z.literal("stop"), reason: z.string().max(4096) }),
  z.strictObject({ type: z.literal("leave") }),
  z.strictObject({ type: z.literal("outputWritten") }),
]);
export type ToExecutor = z.infer<typeof ToExecutorSchema>;

export const FromExecutorSchema = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("failed"), code: z.enum(codes), message: z.string().max(1 << 16) }),
  z.strictObject({ type: z.literal("output"), chunks: z.array(OutputChunkSchema) }),
]);
export type FromExecutor = z.infer<typeof FromExecutorSchema>;
