/** Names in and beside a target directory. */

import { basename, dirname, join } from "../paths.js";
import { SUCCESS_NAME, TEMPORARY_NAME } from "./manifest.js";
import { type Owner, type OwnerName, parseOwnerName } from "./owner.js";

/** Separates the name of the target from that of the owner in the name of a hidden sibling. */
export const SIBLING_MARK = ".volley-";

/** Returns the directory that tasks write to: `<target>/_temporary/<owner>`. */
export function jobDirectory(target: string, owner: OwnerName): string {
  return join(target, TEMPORARY_NAME, owner);
}

/** Returns the staging path from which a new target is atomically renamed, and to which it is moved before removal. */
export function hiddenSibling(target: string, owner: OwnerName): string {
  return join(dirname(target), `${siblingPrefix(target)}${owner}`);
}

/** The owner of a hidden sibling of this target; undefined for any other name. */
export function ownerOfSibling(target: string, name: string): Owner | undefined {
  const prefix = siblingPrefix(target);
  return name.startsWith(prefix) ? parseOwnerName(name.slice(prefix.length)) : undefined;
}

function siblingPrefix(target: string): string {
  return `.${basename(target)}${SIBLING_MARK}`;
}

/** Returns whether a save could have created this name in its target. `key=value` is a partition directory. */
export function isOutputName(name: string): boolean {
  return name === SUCCESS_NAME || name === TEMPORARY_NAME || isPartName(name) || /^[^=]+=/.test(name);
}

/** Whether the driver could load the file as code, or send what it imports. Other hosts must not create such a file. */
export function isModulePath(path: string): boolean {
  return /\.([cm]?[jt]sx?|node)$|^package\.json$/i.test(basename(path));
}

/** `part-00000`, `part-00000.gz`: the number has five digits or more. */
export function isPartName(name: string): boolean {
  return /^part-\d{5,}(\.[a-z0-9]+)*$/.test(name);
}
