/**
 * Registers the Volley classes and functions that user functions and values may refer to. The driver and executors both
 * load this file, so they are serialized by name. Look them up here rather than in `known-values.ts` to ensure that they are
 * registered.
 */

import { registeredName, registeredValue, registerValue } from "../../closure/known-values.js";
import { VolleyError } from "../../lib/errors.js";
import { KeyMap } from "../../lib/keys/key-map.js";
import { addToRegisters, estimateDistinct, mergeRegisters, newRegisters } from "../../lib/math/hyper-log-log.js";
import { Accumulator, CollectionAccumulator, DoubleAccumulator, LongAccumulator } from "../../lineage/accumulator.js";
import { Broadcast } from "../../lineage/broadcast.js";
import { Buckets } from "../../lineage/buckets.js";
import { LateHashPartitioner } from "../../lineage/late-hash-partitioner.js";
import { HashPartitioner, Partitioner, RangePartitioner } from "../../lineage/partitioner.js";
import { StatCounter } from "../../lineage/stat-counter.js";
import { StorageLevel } from "../../lineage/storage-level.js";
import { TaskContext } from "../task/task-context.js";
import { Resource } from "./resource.js";

const REGISTERED: Readonly<Record<string, object>> = {
  Partitioner,
  HashPartitioner,
  LateHashPartitioner,
  RangePartitioner,
  KeyMap,
  StatCounter,
  Buckets,
  newRegisters,
  addToRegisters,
  mergeRegisters,
  estimateDistinct,
  Accumulator,
  LongAccumulator,
  DoubleAccumulator,
  CollectionAccumulator,
  Broadcast,
  Resource,
  VolleyError,
  StorageLevel,
  TaskContext,
  "TaskContext.get": TaskContext.get,
};

for (const [name, value] of Object.entries(REGISTERED)) registerValue(name, value);
// A method that is passed on its own, as in `rdd.foreach(total.add.bind(total))`, is also serialized by name.
for (const [name, value] of Object.entries(REGISTERED)) {
  const members = Object.getOwnPropertyDescriptors((value as { prototype?: object }).prototype ?? {});
  for (const [key, { value: member }] of Object.entries(members)) {
    if (key !== "constructor" && typeof member === "function") registerValue(`${name}.prototype.${key}`, member);
  }
}
for (const [name, level] of Object.entries(StorageLevel)) registerValue(`StorageLevel.${name}`, level);

/** Returns the name under which one of Volley's own values is serialized, or undefined for any other value. */
export function registeredNameOf(value: object): string | undefined {
  return registeredName(value);
}

/** Returns the value registered under a name in this process. */
export function registeredValueOf(name: string): object {
  return registeredValue(name);
}
