/**
 * Messages that the driver exchanges only with other hosts: with their executors, and with the launcher that
 * supervises each executor.
 *
 * Driver routes (called with the executor secret; the last three only by a registered executor):
 * - GET /v1/program: the launcher's and the executor's program files, as gzipped JSON (see boot.ts)
 * - POST /v1/join: JoinRequest -> JoinReply (the identity and the settings of one executor process)
 * - POST /v1/exit: ExitRequest (how that process ended)
 * - POST /v1/code: CodeRequest -> CodeReply (the files that loading a module needs)
 * - GET /v1/archives/:hash: a gzipped tar archive, named by its SHA-256
 * - POST /v1/files: FileRequest + frames -> FileReply + frames (the driver's files that jobs read and write)
 */

import * as z from "zod";
import { CrashReportSchema } from "./crash-report.js";
import { FailureSchema } from "./messages.js";

const text = z.string().max(4096);

/** `executorId` is set if a cluster manager started the executor. Otherwise the driver assigns one. */
export const JoinRequestSchema = z.strictObject({
  executorId: text.optional(),
  nodeVersion: z.string().regex(/^\d+\.[\w.-]{1,64}$/),
});
export const JoinReplySchema = z.strictObject({
  applicationId: text,
  executorId: text,
  incarnation: text,
  /** Defaults, which the options of the boot script override. */
  slots: z.number(),
  /** Unset if the user chose none. The launcher then derives it from the slots. */
  memoryMiB: z.number().optional(),
  decommissionMs: z.number(),
  driverSilenceMs: z.number(),
  /** The name of the driver's machine, if the driver listens on all of its addresses. */
  driverHost: text.optional(),
  /** Environment variables that the executor process starts with: the locale, the time zone and `executorEnv`. */
  variables: z.record(z.string(), z.string()),
});
export const ExitRequestSchema = z.strictObject({
  executorId: text,
  incarnation: text,
  detail: text,
  isOutOfMemory: z.boolean(),
  crashReport: CrashReportSchema.optional(),
});

/** Without a specifier, the reply lists only what the program added with `addFile` and `addPackage`. */
export const CodeRequestSchema = z.strictObject({ from: text, specifier: text.optional() });
/** All paths are absolute paths on the driver. Archives contain them without the leading slash. */
export const CodeReplySchema = z.strictObject({
  /** Only added files replace earlier copies. Modules never do, because another slot may be loading them. */
  archives: z.array(z.strictObject({ hash: z.string().regex(/^[0-9a-f]{64}$/), replaces: z.boolean() })),
  /** Symbolic links, as pnpm and workspaces create them: the target of each link. */
  links: z.record(z.string(), z.string()),
  /** Reduced package.json files of the user's own modules, by path. */
  manifests: z.record(z.string(), z.string()),
  /** The paths that `addFile` returned. */
  addedFiles: z.array(z.string()),
  /** The packages among these that contain native code, and the driver's platform, such as `linux-x64`. */
  nativePackages: z.array(z.string()),
  platform: z.string(),
  /** Why the driver could not pack the files. */
  problem: z.string().optional(),
});

/** The largest range of a file in one request. */
const FILE_RANGE_BYTES_MAX = 16 << 20;

const path = z.string().max(1 << 14);
/** The signature of the listed file or of the storage directory. The driver rejects a request without it. */
const signature = text.optional();
const offset = z.number().int().min(0);

/** Every operation can be repeated. Bytes to write are in the first frame. */
export const FileRequestSchema = z.discriminatedUnion("op", [
  /** Reads a range of a listed input file. */
  z.strictObject({
    op: z.literal("read"),
    path,
    signature,
    version: text.optional(),
    start: offset,
    length: offset.max(FILE_RANGE_BYTES_MAX),
  }),
  /** Writes a range of an attempt's file in the directory of a running save. The last range makes the file durable. */
  z.strictObject({ op: z.literal("write"), path, start: offset, isLast: z.boolean() }),
  z.strictObject({ op: z.literal("discard"), path }),
  /** Reads or replaces an object in a storage directory. There is no frame for a missing object. */
  z.strictObject({ op: z.literal("readObject"), path, signature }),
  z.strictObject({ op: z.literal("writeObject"), path, signature }),
]);
export const FileReplySchema = z.strictObject({ failure: FailureSchema.optional() });

export type FileRequest = z.infer<typeof FileRequestSchema>;
export type CodeRequest = z.infer<typeof CodeRequestSchema>;
export type CodeReply = z.infer<typeof CodeReplySchema>;
export type JoinRequest = z.infer<typeof JoinRequestSchema>;
export type JoinReply = z.infer<typeof JoinReplySchema>;
export type ExitRequest = z.infer<typeof ExitRequestSchema>;
