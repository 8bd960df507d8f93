/** Chooses the files of `_delta_log` that make up a version: a checkpoint and the commits after it. */

import { VolleyError } from "volley";

export const COMMIT = /^\d{20}\.json$/;
/** A large checkpoint has several parts, whose names have the index and the number of parts. */
const CHECKPOINT = /^(\d{20})\.checkpoint(?:\.\d{10}\.(\d{10}))?\.parquet$/;
/** The actions of its files may be in sidecars. */
const V2_CHECKPOINT = /^\d{20}\.checkpoint\.[\da-f-]{36}\.(?:json|parquet)$/;

export interface LogSegment {
  readonly version: number;
  /** In the order in which they are replayed. */
  readonly names: readonly string[];
}

/**
 * `listed` are the sorted names in the log. They may begin at a checkpoint.
 *
 * @throws FILE_NOT_FOUND if the version does not exist, or if its commits have been removed
 */
export function findLogSegment(table: string, listed: readonly string[], wanted: number | undefined): LogSegment {
  const commits = new Map(listed.flatMap((name) => (COMMIT.test(name) ? [[Number.parseInt(name, 10), name]] : [])));
  const checkpoints = completeCheckpoints(listed);
  const latest = [...commits.keys(), ...checkpoints.keys()].reduce((a, b) => Math.max(a, b), -1);
  const notFound = (problem: string) => new VolleyError("FILE_NOT_FOUND", problem, { details: { path: table } });
  if (latest < 0)
    throw notFound(
      `${table} is not a Delta table: it has no commits in a _delta_log directory. Pass the directory of the whole table`,
    );
  const version = wanted ?? latest;
  if (version > latest) throw notFound(`the Delta table ${table} has no version ${version}. The latest is ${latest}`);

  const later: string[] = [];
  let at = version;
  for (; at >= 0 && !checkpoints.has(at) && commits.has(at); at--) later.push(commits.get(at)!);
  if (at < 0 || checkpoints.has(at)) return { version, names: [...(checkpoints.get(at) ?? []), ...later.reverse()] };

  const readable = Math.min(...[...checkpoints.keys()].filter((other) => other > version));
  throw notFound(
    `version ${version} of the Delta table ${table} cannot be read, because commit ${at} is missing from its log` +
      (readable === Number.POSITIVE_INFINITY
        ? ""
        : `. Old commits are removed regularly, and the next readable version is ${readable}`),
  );
}

/** A writer that failed may have left only some parts. */
export function completeCheckpoints(listed: readonly string[]): Map<number, string[]> {
  const partsByName = new Map<string, string[]>();
  const complete = new Map<number, string[]>();
  for (const name of listed) {
    if (V2_CHECKPOINT.test(name)) complete.set(Number.parseInt(name, 10), [name]);
    const [, version, count = "1"] = CHECKPOINT.exec(name) ?? [];
    if (version === undefined) continue;
    const parts = partsByName.get(`${version}.${count}`) ?? [];
    partsByName.set(`${version}.${count}`, parts);
    if (parts.push(name) === Number(count)) complete.set(Number(version), parts);
  }
  return complete;
}
