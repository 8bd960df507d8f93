import { realpathSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { isRemote } from "@volley/engine/lib/locations.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { SaveMode } from "@volley/engine/rdd/rdd-context.js";
import type { CloudStore } from "../cloud/cloud-store.js";
import { parseCloudUrl } from "../cloud/cloud-url.js";
import { absolutePath } from "../listing/input-paths.js";
import { rejectTargetInLog, tableRoot } from "../listing/table-logs.js";
import { localFileStore } from "../local-file-store.js";
import { CloudOutputJob } from "./cloud-output-job.js";
import { withSharedLocks } from "./commit-lock.js";
import { isOwnerAlive, withLeases } from "./lease.js";
import type { Output } from "./output.js";
import { OutputJob, type OutputJobOptions } from "./output-job.js";
import { hiddenSibling, jobDirectory } from "./output-names.js";
import { newOwnerName } from "./owner.js";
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
    return withLeases(output, directory, [jobDirectory(directory, options.owner), ...stagings], waitTools);
  };
  if (mode === "errorIfExists" || mode === "ignore") return inTable(target, (job) => new OutputJob(job));
  const realTarget = followLinks(target);
  if (
    [absolutePath("."), ...homeDirectories()].some((directory) =>
      join(directory, "/").startsWith(join(realTarget, "/")),
    )
  )
    throwInvalid(
      `cannot ${mode} ${target}, which contains the working or home directory; save to a directory of its own`,
    );
  return inTable(realTarget, (job) => new ReplaceJob({ ...job, mode }));
}

function homeDirectories(): string[] {
  try {
    return [homedir()];
  } catch {
    // A container may run as a user without a home, which leaves none to protect.
    return [];
  }
}

/** Returns "table" and "table/year=1" for "table/year=1/day=3", and nothing unless the path is a partition directory. */
function tableAncestors(path: string): string[] {
  return tableRoot(path) === path ? [] : [...tableAncestors(dirname(path)), followLinks(dirname(path))];
}

/** The directory that a link refers to is replaced, not the link. */
function followLinks(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    // The path does not exist yet. The save reports any other problem with it.
    return path;
  }
}
