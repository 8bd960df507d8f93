/** Finds the single classes of an imported package that must be copied, because a freshly loaded one would differ. */

import { hasExternalState } from "@volley/engine/columnar/values/row-classes.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { Inspector } from "../inspector/inspector.js";
import { isNative } from "../inspector/reflection.js";
import { scriptByUrl } from "../inspector/scripts.js";
import { isAddedByLoading } from "../modules/loaded-additions.js";
import type { CopiedPackages } from "./copied-packages.js";

/** The member counts of package prototypes that have been verified as unmodified. */
const prototypeToCount = new WeakMap<object, number>();

/**
 * Copies a class that keeps instance state in a WeakMap, along with its subclasses. A compiler turns `this.#size` into
 * `_size.get(this)`, and the executor's own `_size` would have no entry for this instance.
 */
export function checkForHiddenState(packages: CopiedPackages, instance: object, constructor: Function): void {
  const classes: Function[] = [];
  for (let one: unknown = constructor; typeof one === "function" && !isNative(one); one = Object.getPrototypeOf(one))
    classes.push(one);
  const last = classes.findLastIndex((one) => hasExternalState(instance, one));
  const imported = classes.slice(0, last + 1).filter((one) => !packages.wasChosen(one));
  if (imported.length > 0) packages.restartWith(imported);
}

/**
 * Copies a class to which another file added methods when it was first used or extended, as in `Model.prototype.save = save`.
 * A fresh process would lack those methods, unless loading the package adds them. `isOpen` means that the class has not been
 * encoded yet, so the capture need not start again.
 */
export function checkForAdditions(
  packages: CopiedPackages,
  prototype: object,
  constructor: Function,
  url: string,
  isOpen: boolean,
  inspector: Inspector,
): void {
  const descriptors = Object.values(Object.getOwnPropertyDescriptors(prototype));
  if (!isPackageFile(url) || prototypeToCount.get(prototype) === descriptors.length) return;
  const source = scriptByUrl(url)?.source ?? "";
  const isElsewhere = (fn: unknown): boolean =>
    typeof fn === "function" &&
    !isNative(fn) &&
    !source.includes(Function.prototype.toString.call(fn)) &&
    !isAddedByLoading(fn, url, inspector);
  const hasAdditions = source !== "" && descriptors.some(({ value, get, set }) => [value, get, set].some(isElsewhere));
  if (!hasAdditions || packages.wasChosen(constructor)) prototypeToCount.set(prototype, descriptors.length);
  else if (isOpen) packages.choose(constructor);
  else packages.restartWith([constructor]);
}
