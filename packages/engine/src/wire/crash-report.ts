/**
 * An executor's crash report: a small file in its directory, overwritten about ten times a second while tasks run. If
 * the executor dies, the process that started it reads the file to find out what was using the memory, and for which
 * task.
 */
import * as z from "zod";

export const CRASH_REPORT_FILE = "crash-report.json";
/**
 * The fixed size of the file, padded with spaces. Each update is a single write, so the file never mixes two reports.
 */
export const CRASH_REPORT_BYTES = 16 << 10;
/** The maximum number of busy slots in a report. Those using the most memory are listed. */
export const CRASH_REPORT_SLOTS_MAX = 32;

const bytes = z.number().min(0);
const count = z.number().int().min(0);

export const CrashReportSchema = z.strictObject({
  /** The resident set size of the whole process. */
  rssBytes: bytes,
  budgetBytes: bytes,
  /** Cached blocks and map outputs in memory. */
  storageBytes: bytes,
  /** Memory reserved by running tasks. */
  executionBytes: bytes,
  /** V8's limit for the heap of one slot. */
  heapLimitBytes: bytes,
  slots: z
    .array(
      z.strictObject({
        taskId: count,
        heapUsedBytes: bytes,
        /** The total heap size, including garbage and free pages. */
        heapBytes: bytes,
        externalBytes: bytes,
        /**
         * Time since the slot last sampled its heap. It is large when the slot is stuck in one call of a user function.
         */
        ageMs: bytes,
        /**
         * The table that the task was filling: its row count, its approximate size, and the operator's index in the
         * stage's call sites.
         */
        table: z.strictObject({ rows: count, bytes, site: count }).optional(),
      }),
    )
    .max(CRASH_REPORT_SLOTS_MAX),
});
export type CrashReport = z.infer<typeof CrashReportSchema>;
