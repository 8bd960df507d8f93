/** The steps that all sides in JavaScript share. The loop calls the last five over all input, and a pool's thread over a part. */
import { closeSync, fstatSync, openSync, readFileSync, readSync } from "node:fs";
import { gunzipSync } from "node:zlib";

const FROM = Temporal.Instant.from("2013-03-01T00:00:00Z");
const ROUNDS = 300;
const QUESTIONS = 50;
/** More than the length of any line of the flights. */
const LINE_BYTES_MAX = 1_000;

export function entryOf(line) {
  const [time, carrier, , miles] = line.split(" ");
  return { time: Temporal.Instant.from(time), carrier, miles: Number(miles) };
}
export const isRecent = (entry) => Temporal.Instant.compare(entry.time, FROM) >= 0;

export function flightOf(line) {
  const fields = line.split(",");
  return { month: Number(fields[1]), delay: Number(fields[5]), distance: Number(fields[15]), hour: Number(fields[16]) };
}
export const isRow = (line) => line !== "" && !line.startsWith("year");
export const isAsked = (flight, question) => flight.month === 1 + (question % 12) && flight.delay > question;
export const addArrays = (a, b) => a.map((sum, at) => sum + b[at]);

/** Adds the flight to the count of the nearest center, and its distance to that center's sum. */
export function addToNearest(sums, centers, { distance }) {
  let nearest = 0;
  for (let at = 1; at < centers.length; at++) {
    if (Math.abs(centers[at] - distance) < Math.abs(centers[nearest] - distance)) nearest = at;
  }
  sums[2 * nearest]++;
  sums[2 * nearest + 1] += distance;
  return sums;
}

export async function cluster(sumsOf) {
  let centers = [200, 500, 1_000, 2_000];
  for (let round = 0; round < ROUNDS; round++) {
    const sums = await sumsOf(centers);
    centers = centers.map((_, at) => sums[2 * at + 1] / sums[2 * at] + (round % 7));
  }
  return centers;
}

export async function ask(countOf) {
  const answers = [];
  for (let question = 0; question < QUESTIONS; question++) answers.push(await countOf(question));
  return answers;
}

/** Returns the rows of one of `parts` equal parts of a file. Each part ends at the first line break after its share. */
function rowsOf({ path, part, parts }) {
  const file = openSync(path);
  const { size } = fstatSync(file);
  const [start, end] = [part, part + 1].map((at) => Math.floor((size * at) / parts));
  const buffer = Buffer.allocUnsafe(end - start + LINE_BYTES_MAX);
  const length = readSync(file, buffer, 0, buffer.length, start);
  closeSync(file);
  const last = end === size ? length : buffer.indexOf("\n", end - start);
  return buffer.toString("utf8", buffer.indexOf("\n"), last).split("\n").filter(isRow);
}

export function milesOfLog(path) {
  const miles = new Map();
  const text = String(gunzipSync(readFileSync(path)));
  for (const line of text.trimEnd().split("\n")) {
    const entry = entryOf(line);
    if (isRecent(entry)) miles.set(entry.carrier, (miles.get(entry.carrier) ?? 0) + entry.miles);
  }
  return miles;
}

export function totalsOf(part) {
  const totals = new Map();
  for (const line of rowsOf(part)) {
    const fields = line.split(",");
    const total = totals.getOrInsertComputed(fields[9], () => [0, 0]);
    total[0]++;
    total[1] += Number(fields[15]);
  }
  return totals;
}

let flights = [];

export function load(part) {
  flights = rowsOf(part).map(flightOf);
}

export const countOf = (question) => flights.filter((flight) => isAsked(flight, question)).length;

export function sumsOf(centers) {
  const sums = new Array(8).fill(0);
  for (const flight of flights) addToNearest(sums, centers, flight);
  return sums;
}
