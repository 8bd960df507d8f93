/**
 * Saved models. The directory holds text files: the first line is the model's JSON, and every other line is a row of one
 * of its RDDs, as the index of the RDD, a tab and JSON.
 */

import { randomUUID } from "node:crypto";
import { lstat, mkdir, mkdtemp, readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { type RDD, type SaveOptions, type VolleyContext, VolleyError } from "volley";
import { checkOptions, type OptionRules } from "volley/extend";
import { showValue } from "volley/internal";
import { withArgs } from "../tasks/kernel.js";
import { decodeModel, decodeValue, encodeModel, encodeValue } from "./format.js";
import type { ModelData } from "./kinds.js";

const PART = "part-00000";
/** A directory holds one model, so nothing can be appended to it. */
const MODES: readonly unknown[] = ["errorIfExists", "overwrite", "ignore"];
const SAVE_OPTIONS = {
  mode: [(value) => MODES.includes(value), '"errorIfExists", "overwrite" or "ignore"'],
  signal: [(value) => value instanceof AbortSignal, "an AbortSignal"],
} satisfies OptionRules;

/** Writes a local model to a local path directly. Everything else is a job of `context`, which fitted the model. */
export async function writeModel(
  data: ModelData,
  path: string | URL,
  options: SaveOptions,
  context?: VolleyContext,
): Promise<void> {
  checkOptions(options, "save", SAVE_OPTIONS);
  const target: unknown = path instanceof URL ? path.href : path;
  if (typeof target !== "string" || target === "")
    throw new VolleyError("INVALID_ARGUMENT", `save takes the path of a directory, not ${showValue(path)}`);
  const rdds: RDD<unknown>[] = [];
  const header = JSON.stringify(encodeModel(data, rdds));
  const isRemote = /^(?!file:)[a-z][a-z0-9+.-]+:\/\//i.test(target);
  if (options.signal?.aborted)
    throw new VolleyError("CANCELLED", "save was cancelled", { cause: options.signal.reason });
  if (rdds.length === 0 && !isRemote) {
    const directory = resolve(target.startsWith("file:") ? fileURLToPath(target) : target);
    const isPresent = await exists(directory);
    if (!isPresent || options.mode === undefined || options.mode === "errorIfExists")
      return writeLocally(directory, header);
    if (options.mode === "ignore") return;
    // Anything else is replaced by a job, which has the checks that protect other files.
    if (await isLocalModel(directory)) return replaceLocally(directory, header);
  }

  const vc = rdds[0]?.context ?? context;
  if (vc === undefined)
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `a model without a context needs a local path that is new or has such a model, not ${showValue(target)}`,
    );
  const rows = rdds.map((rdd, index) => rdd.map(withArgs(formatSavedRow, index)));
  await vc.union([vc.parallelize([header], 1), ...rows]).saveAsTextFile(target, options);
}

export async function readModel(context: VolleyContext, path: string | URL): Promise<ModelData> {
  const lines = context.textFile(path);
  const [header = ""] = await lines.take(1);
  return decodeModel(header, (index) => lines.flatMap(withArgs(parseSavedRow, `${index}\t`)));
}

/** The directory appears complete or not at all, because it is written under another name and then renamed. */
async function writeLocally(directory: string, header: string): Promise<void> {
  const alreadyExists = () =>
    new VolleyError("OUTPUT_EXISTS", `${directory} already exists; save to a new path, or pass { mode: "overwrite" }`);
  if (await exists(directory)) throw alreadyExists();
  let staging: string | undefined;
  try {
    await mkdir(dirname(directory), { recursive: true });
    staging = await mkdtemp(join(dirname(directory), `.${basename(directory)}-`));
    // The staging directory is private to its owner, while this one has the usual permissions.
    const complete = join(staging, "model");
    await mkdir(complete);
    await writeFile(join(complete, PART), `${header}\n`, { flush: true });
    await rename(complete, directory);
  } catch (cause) {
    if (await exists(directory)) throw alreadyExists();
    throw new VolleyError("OUTPUT_FAILED", `cannot write ${directory}: ${(cause as Error).message}`, { cause });
  } finally {
    if (staging !== undefined) await rm(staging, { recursive: true, force: true });
  }
}

function exists(path: string): Promise<boolean> {
  return lstat(path).then(Boolean, () => false);
}

/** Whether `writeLocally` wrote the directory. A job would also have written `_SUCCESS`. */
async function isLocalModel(directory: string): Promise<boolean> {
  const names = await readdir(directory).catch((): string[] => []);
  return names.filter((name) => !name.startsWith(`.${PART}-`)).join("/") === PART;
}

/** A reader sees the old model or the new one, because one rename replaces the only file. */
async function replaceLocally(directory: string, header: string): Promise<void> {
  const file = join(directory, PART);
  const staged = join(directory, `.${PART}-${randomUUID()}`);
  try {
    await writeFile(staged, `${header}\n`, { flush: true, mode: (await stat(file)).mode });
    await rename(staged, file);
  } catch (cause) {
    await rm(staged, { force: true });
    throw new VolleyError("OUTPUT_FAILED", `cannot write ${directory}: ${(cause as Error).message}`, { cause });
  }
}

function formatSavedRow(index: number, row: unknown): string {
  return `${index}\t${JSON.stringify(encodeValue(row))}`;
}

function parseSavedRow(prefix: string, line: string): unknown[] {
  return line.startsWith(prefix) ? [decodeValue(JSON.parse(line.slice(prefix.length)))] : [];
}
