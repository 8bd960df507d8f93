/** Reads the objects that an operand can have as its value. It calls no getter but those of modules. */

import { types } from "node:util";
import { membersOf } from "@volley/engine/lib/values/captured-objects.js";
import { ownValue } from "@volley/engine/lib/values/own-value.js";
import { isObject, isReference } from "@volley/engine/lib/values/plain-object.js";
import { isMarkedModule, readMember } from "../modules/module-values.js";
import { ANY_KEY, ANY_VALUE, type Path } from "../source/comparisons/value-paths.js";

/** A large table is judged by this many of its first entries. */
const SAMPLE_SIZE = 32;

export function objectsAtPath(root: unknown, path: Path, sampleSize = SAMPLE_SIZE): object[] {
  return valuesAtPath(root, path, sampleSize)
    .filter(isObject)
    .filter((value) => !types.isProxy(value));
}

export function valuesAtPath(root: unknown, path: Path, sampleSize = SAMPLE_SIZE): unknown[] {
  let values = [root];
  for (const step of path) values = sampleOf(values, step, sampleSize);
  return values;
}

function follow(holder: unknown, step: Path[number]): Iterable<unknown> {
  if (!isReference(holder) || types.isProxy(holder)) return [];
  if (step === ANY_KEY) {
    if (types.isMap(holder)) return Map.prototype.keys.call(holder);
    return types.isSet(holder) ? membersOf(holder) : [];
  }
  if (step === ANY_VALUE && types.isMap(holder)) return Map.prototype.values.call(holder);
  const isModule = types.isModuleNamespaceObject(holder) || isMarkedModule(holder);
  if (step === ANY_VALUE) return isModule ? [] : membersOf(holder);
  return [isModule ? readMember(holder, String(step)).value : ownValue(holder, String(step))];
}

function sampleOf(holders: readonly unknown[], step: Path[number], sampleSize: number): unknown[] {
  const sample: unknown[] = [];
  for (const holder of holders) {
    for (const value of follow(holder, step)) {
      sample.push(value);
      if (sample.length === sampleSize) return sample;
    }
  }
  return sample;
}
