/** A library that reports how its code runs in tasks. */
import { RDD, TaskContext, VolleyError } from "volley";
import { defineErrors, mapBatches, partitionOfKey, requirePeer, userFunctionError } from "volley/extend";
import { z } from "zod";

defineErrors({ PROBE_BUSY: { blame: "environment", retry: true, doc: "Try again." } });

let calls = 0;

export function countCalls() {
  return ++calls;
}

export class Scale {
  constructor(factor) {
    this.factor = factor;
  }

  apply(value) {
    return value * this.factor;
  }
}

export function inspectSlot() {
  return {
    VolleyError,
    partition: TaskContext.get().partitionId,
    hash: partitionOfKey(["a", 1], 2 ** 30),
    isRdd: [] instanceof RDD,
    bundled: z.number().parse(1),
    peer: typeof requirePeer("apache-arrow", "probe").tableFromArrays,
  };
}

export function failFirstAttempt() {
  if (TaskContext.get().attemptNumber === 0) throw new VolleyError("PROBE_BUSY", "busy");
  return TaskContext.get().attemptNumber;
}

export function useDriverApi() {
  return mapBatches();
}

function callUser(f, row) {
  try {
    return f(row);
  } catch (error) {
    throw userFunctionError("visit", error);
  }
}

export function visit(rdd, f) {
  return rdd.map((row) => callUser(f, row));
}
