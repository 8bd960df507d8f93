/** The scripts of run.ts that are written in JavaScript. Arguments: "volley", "loop" or "piscina", the job, and its input. */
import { globSync } from "node:fs";
import { createRequire } from "node:module";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { addArrays, addToNearest, ask, cluster, entryOf, flightOf, isAsked, isRecent, isRow } from "./steps.mjs";

const [side, job, input] = process.argv.slice(2);
const filesOf = (pattern) => globSync(pattern, { cwd: input }).map((name) => join(input, name));
const add = (a, b) => a + b;

async function withVolley() {
  const { VolleyContext } = await import("volley");
  await using vc = await VolleyContext.create();
  if (job === "format") {
    const { default: checkFile } = await import("./check-file.mjs");
    return await vc.parallelize(filesOf("**/*.ts")).mapAsync(checkFile).collect();
  }
  if (job === "logs") {
    const entries = vc.textFile(input).map(entryOf).filter(isRecent);
    const miles = entries.map((entry) => [entry.carrier, entry.miles]).reduceByKey((a, b) => a + b);
    return (await miles.collect()).sort();
  }
  const flights = vc.textFile(input).filter(isRow).map(flightOf).cache();
  if (job === "questions")
    return await ask((question) => flights.filter((flight) => isAsked(flight, question)).count());
  return await cluster((centers) =>
    flights.aggregate(new Array(8).fill(0), (sums, flight) => addToNearest(sums, centers, flight), addArrays),
  );
}

/** Returns a function that calls an export of the file for each of its arguments in turn. */
function loopOver(file) {
  return async (name, values) => {
    const step = (await import(file))[name];
    const results = [];
    for (const value of values) results.push(await step(value));
    return results;
  };
}

/** Returns a function that calls an export of the file for all of its arguments on a pool. Idle threads let Node exit. */
function poolOver(file, threads) {
  const { Piscina } = createRequire(new URL("../.peers/node/package.json", import.meta.url))("piscina");
  const pool = new Piscina({ filename: import.meta.resolve(file), minThreads: threads, maxThreads: threads });
  return (name, values) => Promise.all(values.map((value) => pool.run(value, { name })));
}

/** Returns the sorted entries of all maps. */
function merged(maps, combine) {
  const all = new Map();
  for (const [key, value] of maps.flatMap((map) => [...map]))
    all.set(key, all.has(key) ? combine(all.get(key), value) : value);
  return [...all].sort();
}

async function inParts(over, parts) {
  if (job === "format") return over("./check-file.mjs", parts)("default", filesOf("**/*.ts"));
  if (job === "logs") return merged(await over("./steps.mjs", parts)("milesOfLog", filesOf("*")), add);
  // A pool does not say which thread gets a call, so each part has a pool of one thread, which keeps its parsed rows.
  const threads = Array.from({ length: parts }, () => over("./steps.mjs", 1));
  const onAll = async (name, argumentOf) =>
    (await Promise.all(threads.map((run, part) => run(name, [argumentOf(part)])))).flat();
  const partOf = (part) => ({ path: input, part, parts });
  if (job === "totals") {
    const totals = merged(await onAll("totalsOf", partOf), addArrays);
    return totals.map(([carrier, [flights, miles]]) => ({ carrier, flights, miles }));
  }
  await onAll("load", partOf);
  if (job === "questions") return ask(async (question) => (await onAll("countOf", () => question)).reduce(add));
  return cluster(async (centers) => (await onAll("sumsOf", () => centers)).reduce(addArrays));
}

const SIDES = {
  volley: withVolley,
  loop: () => inParts(loopOver, 1),
  piscina: () => inParts(poolOver, availableParallelism()),
};
console.log(JSON.stringify(await SIDES[side]()));
