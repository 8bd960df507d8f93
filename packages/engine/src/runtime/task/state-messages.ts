/** What a user is told about state that a task has changed. The driver maps the place that ends a first line to the original source. */

import type { ChangedKind } from "../../closure/state-snapshot.js";

const RESULT =
  "A list, a counter, totals or seen keys: return the value, from a function such as map. If only the driver reads it, use an accumulator.";
const SCRATCH_VARIABLE = "A scratch variable: declare it inside the function.";
const SCRATCH_DATA =
  "Scratch data, which each row writes before it reads: const scratch = vc.resource(() => structuredClone(data)), and scratch.get() in the function.";
const LAZY = "A lazy table, or a flag that says it is ready: call its function once before the action.";
const OF_PARTITION = "A header or a counter within one partition: declare it inside mapPartitions.";
const MEMO =
  "A memo: const memo = await vc.setup(() => new Map()). Use that for nothing else, because the driver never sees changes there.";
const FILLED_MEMO =
  "A memo that is an array, or that starts filled: const memo = vc.resource(() => [0, 1]), and memo.get() in the function.";

const REMEDIES: Readonly<Record<ChangedKind, readonly string[]>> = {
  variable: [RESULT, SCRATCH_VARIABLE, OF_PARTITION, LAZY],
  unset: [RESULT, LAZY, SCRATCH_VARIABLE, OF_PARTITION],
  field: [RESULT, SCRATCH_DATA, MEMO, LAZY],
  array: [RESULT, `${SCRATCH_DATA} Instead of sort(), use toSorted().`, FILLED_MEMO, LAZY],
  collection: [RESULT, MEMO, FILLED_MEMO, LAZY],
  package: [
    "A package that the driver has configured, as with a plugin or a setting: configure it in vc.setup, as in const lib = await vc.setup(() => { pkg.use(plugin); return pkg; }), and use lib.",
    "A package's object, such as a queue or a cache: create it in vc.setup(() => ...). The driver never sees changes there.",
    "A seeded generator: create it inside mapPartitionsWithIndex, with a seed for each partition.",
    RESULT,
  ],
};

export function modifiedCopy(
  label: string,
  place: string,
  { kind, path }: { kind: ChangedKind; path: string },
): string {
  const what = path === "" ? label : `${label} at \`${path}\``;
  return [
    `a task modifies ${what}, which is a copy, so the driver and other tasks do not see the change (${place})`,
    ...REMEDIES[kind].map((remedy) => `- ${remedy}`),
    "See docs/guide/from-a-loop.md in Volley's package.",
  ].join("\n");
}

export function modifiedRow(place: string): string {
  return `a task modifies a row of \`parallelize\`, which is a copy, so the driver's array does not change. Return the changed row instead: rows = await rdd.map((row) => ({ ...row, price })).collect(). If the driver does not need the change, make it in a copy: const own = { ...row } (${place})`;
}

export function lostEdit(place: string): string {
  return `a task modifies a row in foreach, and does nothing else, so the edit is lost: later actions get the rows as they were. Return the changed row instead, and go on with the result: const edited = rdd.map((row) => ({ ...row, price })) (${place})`;
}

export function modifiedBroadcast(label: string, place: string): string {
  return `a task modifies the value of the broadcast ${label}, which only the later tasks of the same slot see, so results depend on where tasks run. Copy the value before you change it (${place})`;
}

export function modifiedSetup(site: string): string {
  return `a task modifies data in the result of ${site}, which other rows and the later tasks of the same slot share, so results depend on where tasks run. Copy the data before you change it. Keep state that is meant to change in vc.resource, and a count in an accumulator`;
}

export function createdClient(label: string, place: string): string {
  return `a task creates a client in ${label}, and every other task creates its own. To create it once in each slot, use vc.setup (${place})`;
}

export const MODIFIED_EXIT_CODE =
  "a task modifies `process.exitCode`, which is that of an executor, so the script would exit with 0. Return the failures from map, or count them in an accumulator, and set it after the action: if (failures.value > 0) process.exitCode = 1";
