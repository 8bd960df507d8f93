/** The scripts over RDDs of run.ts, and their loops. Arguments: "volley" or "loop", the job, and its input. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";

const [side, job, input] = process.argv.slice(2);
const FROM = Temporal.Instant.from("2013-03-01T00:00:00Z");
const ROUNDS = 300;
const QUESTIONS = 50;

function entryOf(line) {
  const [time, carrier, , miles] = line.split(" ");
  return { time: Temporal.Instant.from(time), carrier, miles: Number(miles) };
}
const isRecent = (entry) => Temporal.Instant.compare(entry.time, FROM) >= 0;

function flightOf(line) {
  const fields = line.split(",");
  return { month: Number(fields[1]), delay: Number(fields[5]), distance: Number(fields[15]), hour: Number(fields[16]) };
}
const isRow = (line) => line !== "" && !line.startsWith("year");
const isAsked = (flight, question) => flight.month === 1 + (question % 12) && flight.delay > question;

/** Adds the flight to the count of the nearest center, and its distance to that center's sum. */
function addToNearest(sums, centers, { distance }) {
  let nearest = 0;
  for (let at = 1; at < centers.length; at++) {
    if (Math.abs(centers[at] - distance) < Math.abs(centers[nearest] - distance)) nearest = at;
  }
  sums[2 * nearest]++;
  sums[2 * nearest + 1] += distance;
  return sums;
}

async function cluster(sumsOf) {
  let centers = [200, 500, 1_000, 2_000];
  for (let round = 0; round < ROUNDS; round++) {
    const sums = await sumsOf(centers);
    centers = centers.map((_, at) => sums[2 * at + 1] / sums[2 * at] + (round % 7));
  }
  return centers;
}

async function ask(countOf) {
  const answers = [];
  for (let question = 0; question < QUESTIONS; question++) answers.push(await countOf(question));
  return answers;
}

async function withVolley() {
  const { VolleyContext } = await import("volley");
  await using vc = await VolleyContext.create();
  if (job === "logs") {
    const entries = vc.textFile(input).map(entryOf).filter(isRecent);
    const miles = entries.map((entry) => [entry.carrier, entry.miles]).reduceByKey((a, b) => a + b);
    return (await miles.collect()).sort();
  }
  const flights = vc.textFile(input).filter(isRow).map(flightOf).cache();
  if (job === "questions")
    return await ask((question) => flights.filter((flight) => isAsked(flight, question)).count());
  return await cluster((centers) =>
    flights.aggregate(
      new Array(8).fill(0),
      (sums, flight) => addToNearest(sums, centers, flight),
      (a, b) => a.map((sum, at) => sum + b[at]),
    ),
  );
}

function withLoop() {
  if (job === "logs") {
    const miles = new Map();
    for (const name of readdirSync(input)) {
      for (const line of String(gunzipSync(readFileSync(join(input, name))))
        .trimEnd()
        .split("\n")) {
        const entry = entryOf(line);
        if (isRecent(entry)) miles.set(entry.carrier, (miles.get(entry.carrier) ?? 0) + entry.miles);
      }
    }
    return [...miles].sort();
  }
  const flights = readFileSync(input, "utf8").split("\n").filter(isRow).map(flightOf);
  if (job === "questions") return ask((question) => flights.filter((flight) => isAsked(flight, question)).length);
  return cluster((centers) => {
    const sums = new Array(8).fill(0);
    for (const flight of flights) addToNearest(sums, centers, flight);
    return sums;
  });
}

console.log(JSON.stringify(await (side === "volley" ? withVolley() : withLoop())));
