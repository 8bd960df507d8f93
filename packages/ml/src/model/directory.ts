/**
 * Saved models. The directory holds text files: the first line is the model's JSON, and every other line is a row of one
 * of its RDDs, as the index of the RDD, a tab and JSON.
 */

import { lstat, mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { type RDD, type VolleyContext, VolleyError } from "volley";
import { showValue } from "volley/extend";
import { withArgs } from "../tasks/kernel.js";
import { decodeModel, decodeValue, encodeModel, encodeValue } from "./format.js";
import type { ModelData } from "./kinds.js";

/** Writes a local model to a local path directly. Everything else is a job of `context`, which fitted the model. */
export async function writeModel(data: ModelData, path: string | URL, context?: VolleyContext): Promise<void> {
  const target: unknown = path instanceof URL ? path.href : path;
  if (typeof target !== "string" || target === "")
    throw new VolleyError("INVALID_ARGUMENT", `save takes the path of a directory, not ${showValue(path)}`);
  const rdds: RDD<unknown>[] = [];
  const header = JSON.stringify(encodeModel(data, rdds));
  const isRemote = /^(?!file:)[a-z][a-z0-9+.-]+:\/\//i.test(target);
  if (rdds.length === 0 && !isRemote)
    return writeLocally(resolve(target.startsWith("file:") ? fileURLToPath(target) : target), header);

  const vc = rdds[0]?.context ?? context;
  if (vc === undefined)
    throw new VolleyError("INVALID_ARGUMENT", `a model without a context needs a local path, not ${showValue(target)}`);
  const rows = rdds.map((rdd, index) => rdd.map(withArgs(formatSavedRow, index)));
  await vc.union([vc.parallelize([header], 1), ...rows]).saveAsTextFile(target);
}

export async function readModel(context: VolleyContext, path: string | URL): Promise<ModelData> {
  const lines = context.textFile(path);
  const [header = ""] = await lines.take(1);
  return decodeModel(header, (index) => lines.flatMap(withArgs(parseSavedRow, `${index}\t`)));
}

/** The directory appears complete or not at all, because it is written under another name and then renamed. */
async function writeLocally(directory: string, header: string): Promise<void> {
  const exists = () => lstat(directory).then(Boolean, () => false);
  const alreadyExists = () => new VolleyError("OUTPUT_EXISTS", `${directory} already exists; save to a new path`);
  if (await exists()) throw alreadyExists();
  let staging: string | undefined;
  try {
    await mkdir(dirname(directory), { recursive: true });
    staging = await mkdtemp(join(dirname(directory), `.${basename(directory)}-`));
    // The staging directory is private to its owner, while this one has the usual permissions.
    const complete = join(staging, "model");
    await mkdir(complete);
    await writeFile(join(complete, "part-00000"), `${header}\n`, { flush: true });
    await rename(complete, directory);
  } catch (cause) {
    if (await exists()) throw alreadyExists();
    throw new VolleyError("OUTPUT_FAILED", `cannot write ${directory}: ${(cause as Error).message}`, { cause });
  } finally {
    if (staging !== undefined) await rm(staging, { recursive: true, force: true });
  }
}

function formatSavedRow(index: number, row: unknown): string {
  return `${index}\t${JSON.stringify(encodeValue(row))}`;
}

function parseSavedRow(prefix: string, line: string): unknown[] {
  return line.startsWith(prefix) ? [decodeValue(JSON.parse(line.slice(prefix.length)))] : [];
}
