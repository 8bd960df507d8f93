/** The tables of `examples/flight-stream.ts`, computed on plain arrays. */

import { readFileSync } from "node:fs";
import { expect } from "vitest";
import type { SqlSession } from "volley/sql";
import { datasetFile } from "../../examples/data/vega.ts";
import type { Flight, Message } from "../../examples/flight-stream.ts";
import { groupOf } from "../docs/examples/kit.ts";
import { sorted } from "./kit.ts";

const HOUR_MS = 3_600_000;

const iataToCity = new Map(
  readFileSync(datasetFile("airports.csv"), "utf8")
    .split("\n")
    .map((line) => line.match(/(?:"[^"]*")+|[^,]+/g) ?? [])
    .map(([iata, _name, city]) => [iata, city]),
);

function parse({ value }: Message): Flight[] {
  if (!value.endsWith("}")) return [];
  const { id, at, origin, delay } = JSON.parse(value);
  if (Number.isNaN(Date.parse(at))) return [];
  return [{ id, at: new Date(at), origin, delay: typeof delay === "number" ? delay : null }];
}

function summarize(flights: Flight[]) {
  const hourOf = ({ at }: Flight) => Math.floor(at.getTime() / HOUR_MS) * HOUR_MS;
  return Array.from(groupOf(flights, (flight) => `${flight.origin} ${hourOf(flight)}`).values(), (group) => {
    const [first] = group as [Flight];
    const delays = group.flatMap(({ delay }) => delay ?? []);
    const total = delays.reduce((sum, delay) => sum + delay, 0);
    const mean = (Math.sign(total) * Math.round((Math.abs(total) * 100) / delays.length)) / 100;
    return {
      origin: first.origin,
      city: iataToCity.get(first.origin),
      flights: group.length,
      mean: delays.length === 0 ? null : mean,
      worst: delays.length === 0 ? null : Math.max(...delays),
      hour: new Date(hourOf(first)),
    };
  });
}

/** Assumes that each delivery is processed before the next one arrives, and that no message is late within its own. */
export function expectedTables(deliveries: readonly (readonly Message[])[]) {
  const idToFlight = new Map<number, Flight>();
  const late: Flight[] = [];
  let watermark = Number.NEGATIVE_INFINITY;
  for (const flights of deliveries.map((messages) => messages.flatMap(parse))) {
    for (const flight of flights) {
      if (flight.at.getTime() <= watermark) late.push(flight);
      else if (!idToFlight.has(flight.id)) idToFlight.set(flight.id, flight);
    }
    watermark = Math.max(watermark, ...flights.map(({ at }) => at.getTime() - HOUR_MS));
  }
  const flights = [...idToFlight.values()];
  const allHours = sorted(summarize(flights));
  return {
    flights: sorted(flights.map((flight) => ({ ...flight, city: iataToCity.get(flight.origin) }))),
    closedHours: allHours.filter(({ hour }) => hour.getTime() + HOUR_MS <= watermark),
    allHours,
    late,
  };
}

export async function expectTables(session: SqlSession, expected: ReturnType<typeof expectedTables>): Promise<void> {
  expect(sorted(await session.table("air.flights").collect())).toEqual(expected.flights);
  expect(sorted(await session.table("air.delays").collect())).toEqual(expected.closedHours);
}
