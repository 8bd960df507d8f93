/**
 * Decides what a stream can compute. Only the nodes and the traits that are listed here are allowed, because anything that
 * looks at other rows would silently see only those of one batch.
 */

import { VolleyError } from "volley";
import type { Trait } from "../base/traits.js";
import { footprintOf, hasTrait } from "../expression/footprint.js";
import { type Bound, childrenOf } from "../expression/node.js";
import { type Frame, inputsOf, ownFootprint } from "../frame/node.js";
import { STREAM_AGGREGATES } from "../logical/aggregates.js";

const OF_ONE_ROW: readonly Trait[] = [
  "text",
  "placeholder",
  "star",
  "udf",
  "parse",
  "clock",
  "random",
  "generator",
  "hugeint",
];

/** The traits that each kind of node may have. */
const ALLOWED_TRAITS: Partial<Record<Frame["kind"], readonly Trait[]>> = {
  scan: [],
  watermark: [],
  select: OF_ONE_ROW,
  text: OF_ONE_ROW,
  join: [...OF_ONE_ROW, "join"],
  distinct: ["distinct", "ordered", "unstable"],
  // The aggregates themselves are checked by their names.
  aggregate: [...OF_ONE_ROW, "aggregate", "sum", "unstable"],
};

/** These would see each total many times, or hold back the watermark that closes it. */
const NOT_AFTER_AGGREGATION: Partial<Record<Frame["kind"], string>> = {
  aggregate: "groupBy or agg",
  distinct: "dropDuplicates",
  watermark: "withWatermark",
};

/** The functions of Spark's SQL that a stream can aggregate with. */
const ALLOWED_AGGREGATES = new Set(
  STREAM_AGGREGATES.flatMap(({ name, synonyms = [], sparkNames = [] }) => [name, ...synonyms, ...sparkNames]),
);

const IN_FOREACH_BATCH = "To apply it to each batch, use foreachBatch";
const AFTER_TO_STREAM = "call toStream(), and then";
const WINDOW_ADVICE = `For each batch, use foreachBatch. Across batches, ${AFTER_TO_STREAM} flatMapGroupsWithState`;

const TRAIT_ADVICE: Partial<Record<Trait, string>> = {
  window: WINDOW_ADVICE,
  aggregate: "Aggregate with groupBy or agg, or each batch in foreachBatch",
  distinct: "Use dropDuplicates, or foreachBatch",
  draw: "Leave out the seed, or use foreachBatch",
};

export function notOnStreams(name: string, advice = IN_FOREACH_BATCH): VolleyError {
  return new VolleyError("SQL_UNSUPPORTED", `a streaming DataFrame does not support ${name}. ${advice}`);
}

export function unsupportedAggregate(name: string): VolleyError {
  if (/^(approx_?)?count_?distinct$/i.test(name))
    return notOnStreams(
      `the aggregate ${name}`,
      'Count the first row of each value, as in dropDuplicates("key", "value").groupBy("key").count(). ' +
        `Or use foreachBatch, or ${AFTER_TO_STREAM} groupByKey and aggregate`,
    );
  return notOnStreams(
    `the aggregate ${name}`,
    `It has ${STREAM_AGGREGATES.map((each) => each.name).join(", ")}. ` +
      `For others, use foreachBatch, or ${AFTER_TO_STREAM} groupByKey and aggregate`,
  );
}

/** The error for a stream in the place of a static DataFrame. */
export function misplacedStream(method: string): VolleyError {
  const advice = /join$/i.test(method)
    ? "Write stream.join(table). For a join of two streams, call toStream() on both, and use their join"
    : "Use the DataFrame that foreachBatch receives";
  return new VolleyError("SQL_UNSUPPORTED", `${method} cannot take a streaming DataFrame. ${advice}`);
}

/** Returns the nodes through which the rows of the stream pass, from its scan to `root`. */
export function pathOfStream(root: Frame): Frame[] {
  const path: Frame[] = [];
  for (let frame: Frame | undefined = root; frame !== undefined; frame = inputsOf(frame)[0]) path.push(frame);
  return path.reverse();
}

/** @throws SQL_UNSUPPORTED unless a stream can compute the frame */
export function requireIncremental(root: Frame): void {
  let isAggregated = false;
  for (const frame of pathOfStream(root)) {
    const allowed = ALLOWED_TRAITS[frame.kind];
    if (allowed === undefined) throw notOnStreams(frame.kind);
    const refused = [...ownFootprint(frame).traits].filter(([trait]) => !allowed.includes(trait));
    const [trait, cause] = refused.find(([each]) => each in TRAIT_ADVICE) ?? refused[0] ?? [];
    if (trait !== undefined) throw notOnStreams(describeTrait(trait, cause), TRAIT_ADVICE[trait]);
    if (frame.kind === "join" && (frame.how === "right" || frame.how === "full"))
      throw notOnStreams(`a ${frame.how} join`, `A later row of the stream could still match. ${IN_FOREACH_BATCH}`);
    if (frame.kind === "aggregate") frame.values.forEach(requireAllowedAggregates);
    const method = NOT_AFTER_AGGREGATION[frame.kind];
    if (isAggregated && method !== undefined)
      throw notOnStreams(
        `${method} after an aggregation`,
        "Use foreachBatch, or write to a table, and read that with deltaSource in a second query",
      );
    isAggregated ||= frame.kind === "aggregate";
  }
}

function describeTrait(trait: Trait, cause: string = trait): string {
  if (trait === "window") return `the window function ${cause}`;
  if (trait === "aggregate") return `the aggregate ${cause} here`;
  if (trait === "draw") return "rand and randn with a seed";
  return cause === "SUBQUERY" ? "a subquery" : cause;
}

function requireAllowedAggregates(node: Bound): void {
  const isAggregate = node.kind === "call" && hasTrait(footprintOf({ ...node, operands: [] }), "aggregate");
  if (isAggregate && !ALLOWED_AGGREGATES.has(node.name))
    throw unsupportedAggregate(node.name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()));
  childrenOf(node).forEach(requireAllowedAggregates);
}
