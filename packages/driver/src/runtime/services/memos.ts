/**
 * The directories of `memoize` that the application has opened. The driver holds their locks, and lists and removes
 * their files. Only tasks read and write results.
 */

import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { StorageDirectory } from "@volley/engine/rdd/file-system.js";
import type { HashRange } from "@volley/engine/runtime/calls/call-host.js";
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
import type { Requester } from "./rate-limits.js";

type MemoRequest = Extract<CallsRequest["request"], { memoId: number }>;

interface MemoizedFunction {
  /** The fingerprint of the function. */
  readonly source: string;
  readonly site: CallSite;
}

interface OpenMemo {
  readonly directory: StorageDirectory;
  readonly claim: DirectoryClaim;
  /** The first operator of each function that has used the directory. */
  readonly sourceToSite: Map<string, CallSite>;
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

  /** Takes over a directory until the application stops, and returns its id. */
  async open(directory: StorageDirectory, memoized: MemoizedFunction): Promise<number> {
    const { source, site } = memoized;
    const { path } = directory;
    const opening = this.#pathToId.get(path) ?? this.#claim(directory);
    this.#pathToId.set(path, opening);
    const memoId = await opening.catch((error: unknown) => {
      this.#pathToId.delete(path);
      throw error;
    });
    const { sourceToSite } = this.#memos[memoId]!;
    if (!sourceToSite.has(source)) {
      const [other] = sourceToSite.values();
      sourceToSite.set(source, site);
      try {
        // The other function may not have stored anything yet.
        if (other !== undefined)
          this.#warn(
            "MEMO_OF_OTHER_FUNCTION",
            `${other} and ${site} have different functions, but both store their results in ${path}, so each uses the results of the other. If the functions return different results, choose a new path for memoize`,
          );
        else await this.#reportStoredResults(directory, memoized);
      } catch (error) {
        // A warning that is an error must fail the next action too.
        sourceToSite.delete(source);
        throw error;
      }
    }
    return memoId;
  }

  async #reportStoredResults(directory: StorageDirectory, { source, site }: MemoizedFunction): Promise<void> {
    const { path } = directory;
    const files = await listFiles(directory);
    const count = files.reduce((sum, { results }) => sum + results, 0);
    if (files.some((file) => file.source !== source))
      this.#warn(
        "MEMO_OF_OTHER_FUNCTION",
        `the function passed to ${site}, or a function or value that it uses, has changed since results were stored in ${path}. They are still used. If the function now returns other results, choose a new path for memoize`,
      );
    else if (count > 0)
      this.#warn(
        "RESULTS_REUSED",
        `${site} reuses up to ${count} ${count === 1 ? "result" : "results"} of an earlier run from ${path}. Files and services that your functions read are not compared. To compute the results again, choose a new path for memoize`,
      );
  }

  async #claim(directory: StorageDirectory): Promise<number> {
    const claim = await claimDirectory(directory);
    if (claim === undefined) throw inUse(`another application is using ${directory.path}`);
    return this.#memos.push({ directory, claim, sourceToSite: new Map(), users: [], queue: Promise.resolve() }) - 1;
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
