/** Hadoop's MapReduce contract on RDDs: map, combine, partition, sort, group and reduce. See docs/libraries/mapreduce.md. */

export type { LinePosition } from "volley/extend";
export type { Counter, Counters, TaskCounterName } from "./counters.js";
export { type Job, type JobInput, type JobResult, mapReduce } from "./job.js";
export type { Context, JobOptions, Pairs, Reducer } from "./options.js";
export { textInput } from "./text-input.js";
