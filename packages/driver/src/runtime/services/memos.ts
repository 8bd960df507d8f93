/**
 * The directories of `memoize` that the application has opened. The driver holds their locks, and lists and removes
 * their files. Only tasks read and write results.
 */

import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { StorageDirectory } from "@volley/engine/rdd/file-system.js";
import type { HashRange, Memo } from "@volley/engine/runtime/calls/call-host.js";
import type { CallsReply, CallsRequest } from "@volley/engine/wire/messages.js";
import { claimDirectory, type DirectoryClaim } from "@volley/storage/claim-directory.js";
import {
  isNewerMemoFile,
  type MemoFile,
  overlaps,
  parseMemoFile,
  RESULTS_DIRECTORY,
} from "@volley/storage/memo-file.js";
import { HttpError } from "../../net/http-error.js";
import type { Requester } from "./permit-grid.js";

type MemoRequest = Extract<CallsRequest["request"], { memoId: number }>;

interface MemoizedFunction {
  /** The fingerprint of the function, or those that its revision stands for. */
  readonly sources: readonly string[];
  readonly hasRevision: boolean;
  readonly site: CallSite;
}

interface OpenMemo {
  readonly directory: StorageDirectory;
  readonly claim: DirectoryClaim;
  /** The functions and revisions that have used the directory, each with its first operator. */
  readonly keyToUse: Map<string, Pick<Memo, "usedSources"> & { readonly site: CallSite }>;
  /** Two tasks that worked on the same keys at once would both make their calls. */
  users: (HashRange & Requester)[];
  /** Requests run one at a time, because a listing during a removal could miss both a file and its replacement. */
  queue: Promise<unknown>;
}

export class Memos {
  readonly #warn: Warn;
  readonly #pathToId = new Map<string, Promise<number>>();
  readonly #memos: OpenMemo[] = [];

  constructor(warn: Warn) {
    this.#warn = warn;
  }

  /** Takes over a directory until the application stops. Returns its id, and whose results the function may use. */
  async open(directory: StorageDirectory, memoized: MemoizedFunction): Promise<Pick<Memo, "memoId" | "usedSources">> {
    const { sources, site, hasRevision } = memoized;
    const { path } = directory;
    const opening = this.#pathToId.get(path) ?? this.#claim(directory);
    this.#pathToId.set(path, opening);
    const memoId = await opening.catch((error: unknown) => {
      this.#pathToId.delete(path);
      throw error;
    });
    const { keyToUse } = this.#memos[memoId]!;
    const key = `${hasRevision} ${sources}`;
    const files = keyToUse.has(key) ? [] : await listFiles(directory);
    if (!keyToUse.has(key)) {
      const [other] = keyToUse.values();
      const isShared = !hasRevision && this.#refuseOtherResults(path, memoized, files, other?.site);
      if (!isShared) this.#reportReuse(path, memoized, files);
      keyToUse.set(key, { site, usedSources: isShared ? undefined : sources });
    }
    return { memoId, usedSources: keyToUse.get(key)?.usedSources };
  }

  /** Returns true if there are results of other functions, and the option `warnings` lets this one use them. */
  #refuseOtherResults(
    path: string,
    { sources, site }: MemoizedFunction,
    files: readonly MemoFile[],
    other?: CallSite,
  ): boolean {
    const stored = [...new Set(files.map(({ source }) => source))].sort();
    // The other function may not have stored anything yet.
    if (other === undefined && stored.every((source) => sources.includes(source))) return false;
    const problem =
      other === undefined || String(other) === String(site)
        ? `the function passed to ${site}, or a function or value that it uses, has changed since results were stored in ${path}`
        : `${other} and ${site} have different functions, but both store their results in ${path}`;
    const adoption =
      stored.length === 0 ? "" : ` To use the stored results all the same, pass revision: "${stored.join("+")}".`;
    this.#warn(
      "MEMO_OF_OTHER_FUNCTION",
      `${problem}. If its results differ, add a new revision to memoize, such as revision: "2", or choose a new path.${adoption}`,
    );
    return true;
  }

  #reportReuse(path: string, { sources, site }: MemoizedFunction, files: readonly MemoFile[]): void {
    const count = files.reduce((sum, { source, results }) => sum + (sources.includes(source) ? results : 0), 0);
    if (count === 0) return;
    this.#warn(
      "RESULTS_REUSED",
      `${site} reuses up to ${count} ${count === 1 ? "result" : "results"} of an earlier run from ${path}. Files and services that your functions read are not compared. To compute the results again, give memoize a new revision or path`,
    );
  }

  async #claim(directory: StorageDirectory): Promise<number> {
    const claim = await claimDirectory(directory);
    if (claim === undefined) throw inUse(`another application is using ${directory.path}`);
    return this.#memos.push({ directory, claim, keyToUse: new Map(), users: [], queue: Promise.resolve() }) - 1;
  }

  async serve(request: MemoRequest, task: Requester): Promise<CallsReply> {
    const memo = this.#memos[request.memoId];
    if (memo === undefined) throw new HttpError(404, "PROTOCOL", "the application has not opened this directory");
    if (request.op === "claimMemo") {
      memo.users = memo.users.filter((user) => user.taskId !== task.taskId && user.isRunning());
      if (memo.users.some((user) => overlaps(user, request))) return { isGranted: false };
      memo.users.push({ ...task, from: request.from, until: request.until });
      return { isGranted: true };
    }
    if (await memo.claim.isFenced()) throw inUse(`a newer application has taken over ${memo.directory.path}`);
    if (request.op === "checkMemo") return {};
    const reply = memo.queue.then(async () => {
      if (request.op === "removeMemoFiles") return this.#remove(memo.directory, request);
      return {
        names: (await listFiles(memo.directory)).filter((file) => overlaps(file, request)).map(({ name }) => name),
      };
    });
    // The requester receives the error.
    memo.queue = reply.catch(() => undefined);
    return reply;
  }

  async #remove(directory: StorageDirectory, { names, recovered }: MemoRequest & { op: "removeMemoFiles" }) {
    // Several tasks may find the same damaged file. Only the first one's request is reported.
    const existing = recovered === undefined ? undefined : new Set(await directory.list(RESULTS_DIRECTORY));
    const files = names.filter((name) => existing?.has(name) ?? true).flatMap((name) => parseMemoFile(name) ?? []);
    await Promise.all(files.map(({ name }) => directory.remove(`${RESULTS_DIRECTORY}/${name}`)));
    for (const { name, results } of recovered === undefined ? [] : files)
      this.#warn(
        "STORAGE_PROBLEM",
        `the memoized file ${directory.path}/${RESULTS_DIRECTORY}/${name} is damaged. ${recovered} of its ${results} results were intact and have been moved to a new file. The calls for the others are repeated`,
      );
    return {};
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#pathToId.values());
    for (const { claim } of this.#memos.splice(0)) await claim.release();
  }
}

async function listFiles(directory: StorageDirectory): Promise<MemoFile[]> {
  const names = await directory.list(RESULTS_DIRECTORY);
  // Ignoring such files would repeat all of their calls.
  if (names.some(isNewerMemoFile))
    throw new VolleyError(
      "FILE_UNSUPPORTED",
      `the results in ${directory.path} were stored by a newer version of Volley. Upgrade Volley, or choose a new path for memoize, which repeats the calls`,
    );
  return names.flatMap((name) => parseMemoFile(name) ?? []);
}

function inUse(problem: string): VolleyError {
  return new VolleyError(
    "MEMO_IN_USE",
    `${problem}. Run one application at a time, or give each its own path for memoize`,
  );
}
