import { realpathSync } from "node:fs";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { SaveMode } from "@volley/engine/rdd/rdd-context.js";
import { isUnder } from "../allowed-roots.js";
import type { CloudStore } from "../cloud/cloud-store.js";
import { parseCloudUrl } from "../cloud/cloud-url.js";
import { homeDirectory } from "../host/home-directory.js";
import { absolutePath } from "../listing/input-paths.js";
import { rejectTargetInLog, tableRoot } from "../listing/table-logs.js";
import { localFileStore } from "../local/local-file-store.js";
import { dirname, internalPath } from "../paths.js";
import { CloudOutputJob } from "./cloud-output-job.js";
import { withSharedLocks } from "./commit-lock.js";
import { requireExactPartition } from "./exact-names.js";
import { isOwnerAlive, withLeases } from "./lease.js";
import type { Output } from "./output.js";
import { OutputJob, type OutputJobOptions } from "./output-job.js";
import { hiddenSibling, jobDirectory } from "./output-names.js";
import { newOwnerName } from "./owner.js";
import { outputStep } from "./part-files.js";
import { ReplaceJob } from "./replace-job.js";
import { openSingleFile } from "./single-file-job.js";
import type { WaitTools } from "./wait.js";

const SAVE_MODES: readonly unknown[] = [
  "errorIfExists",
  "overwrite",
  "overwritePartitions",
  "append",
  "ignore",
] satisfies SaveMode[];

interface OutputTools extends WaitTools {
  readonly cloud: CloudStore;
  /** Whether the target is one ordinary file. */
  readonly singleFile?: boolean | undefined;
}

/** Chooses the commit protocol for a target, without starting it. Throws INVALID_ARGUMENT for a bad path or mode. */
export function openOutput(path: string, mode: SaveMode, { cloud, singleFile, ...waitTools }: OutputTools): Output {
  if (!SAVE_MODES.includes(mode))
    throwInvalid(
      `mode must be "errorIfExists", "overwrite", "overwritePartitions", "append" or "ignore", not ${JSON.stringify(String(mode))}`,
    );
  const target = absolutePath(path);
  rejectTargetInLog(target);
  if (singleFile === true)
    return openSingleFile(isRemote(target) ? target : followLinks(target), mode, cloud, waitTools);
  if (isRemote(target)) {
    if (mode === "overwrite" && parseCloudUrl(target).key === "")
      throwInvalid(`overwriting ${target} would delete the whole bucket; save to a directory in it`);
    return new CloudOutputJob({ store: cloud, target, mode, ...waitTools });
  }
  const options = { ...waitTools, store: localFileStore, isAlive: isOwnerAlive, owner: newOwnerName() };
  const inTable = (directory: string, create: (options: OutputJobOptions & WaitTools) => Output) => {
    const ancestors = tableAncestors(directory);
    const stagings = [directory, ...ancestors].map((each) => hiddenSibling(each, options.owner));
    const output = withSharedLocks(
      (confirmLocks) => create({ ...options, target: directory, confirmLocks }),
      ancestors,
      options,
    );
    const leased = withLeases(output, directory, [jobDirectory(directory, options.owner), ...stagings], waitTools);
    const begin = async () => {
      await outputStep(target, () => requireExactPartition(target, localFileStore));
      await leased.begin();
    };
    return { ...leased, begin };
  };
  if (mode === "errorIfExists" || mode === "ignore") return inTable(target, (job) => new OutputJob(job));
  const realTarget = followLinks(target);
  if ([".", homeDirectory() ?? "."].some((directory) => isUnder(followLinks(absolutePath(directory)), realTarget)))
    throwInvalid(
      `cannot ${mode} ${target}, which contains the working or home directory; save to a directory of its own`,
    );
  return inTable(realTarget, (job) => new ReplaceJob({ ...job, mode }));
}

/** Returns "table" and "table/year=1" for "table/year=1/day=3", and nothing unless the path is a partition directory. */
function tableAncestors(path: string): string[] {
  return tableRoot(path) === path ? [] : [...tableAncestors(dirname(path)), followLinks(dirname(path))];
}

/** The directory that a link refers to is replaced, not the link. */
function followLinks(path: string): string {
  try {
    // Only the native function also returns the stored case of each name, and expands the short names of Windows.
    return internalPath(realpathSync.native(path));
  } catch {
    // The path does not exist yet. The save reports any other problem with it.
    return path;
  }
}
