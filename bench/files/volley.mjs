/** Volley's side of run.ts. Arguments: the job, its input, the airports, the output, and "zod" to read with a schema. */
import { VolleyContext } from "volley";

const [job, input, airports, output, typing] = process.argv.slice(2);
const { Flight, Booking } = typing === "zod" ? await import("../scripts/flight.mjs") : {};
const REQUEST = /^\S+ \S+ \S+ \[[^\]]+\] "\w+ \/flights\/(\w+)\/\S+ [^"]+" (\d+) (\d+)$/;

await using vc = await VolleyContext.create();
const flights = () => vc.csvFile(input, { schema: Flight });
const bookings = () => vc.jsonFile(input, { schema: Booking });
const totals = async (pairs) => (await pairs.reduceByKey((a, b) => a + b).collect()).sort();

function milesByState(method) {
  const states = vc.csvFile(airports).map((airport) => [airport.iata, airport.state]);
  const byDest = flights().keyBy((flight) => flight.dest);
  return totals(byDest[method](states).map(([, [flight, state]]) => [state, Number(flight.distance)]));
}

function centsOf(booking) {
  let cents = 0;
  for (const ticket of booking.tickets) cents += ticket.cents;
  return cents;
}

const JOBS = {
  csv: () => totals(flights().map((flight) => [flight.carrier, Number(flight.distance)])),
  json: () => totals(bookings().map((booking) => [booking.club.league, centsOf(booking)])),
  log() {
    const requests = vc.textFile(input).map((line) => REQUEST.exec(line));
    return totals(requests.filter((match) => match[2] === "200").map((match) => [match[1], Number(match[3])]));
  },
  parquet() {
    const early = vc.parquetFile(input, { schema: Flight }).filter((flight) => flight.month <= 9);
    return totals(early.map((flight) => [flight.carrier, Number(flight.distance)]));
  },
  async filter() {
    await bookings()
      .filter((booking) => booking.route.miles > 2_000)
      .saveAsJsonFile(output);
  },
  async latest() {
    const latest = bookings()
      .keyBy((booking) => booking.id)
      .reduceByKey((a, b) => (b.revision > a.revision ? b : a));
    await latest.values().saveAsJsonFile(output);
  },
  join: () => milesByState("join"),
  broadcastJoin: () => milesByState("broadcastJoin"),
};
JOBS.quoted = JOBS.csv;
JOBS.gzip = JOBS.json;

const answer = await JOBS[job]();
if (answer !== undefined) console.log(JSON.stringify(answer));
