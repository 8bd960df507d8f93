import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { datasetFile } from "../../examples/data/vega.ts";
import { delayedAirports } from "../../examples/sql-flights.ts";
import { useStrictWarnings } from "../kit/warnings.ts";
import { startFixture } from "./fixture.ts";

useStrictWarnings();

const { vc, duckDb } = await startFixture();

it("sql-flights returns what DuckDB returns", async () => {
  const expected = await duckDb.runAndReadAll(
    `select name, count(*)::integer flights, round(avg(delay), 2) mean, round(avg(distance) * 1.609344)::integer km
     from '${datasetFile("flights-3m.parquet")}' join '${datasetFile("airports.csv")}' on origin = iata
     group by iata, name having count(*) >= 10000 order by mean desc, name limit 5`,
  );
  const actual = await delayedAirports(await SqlSession.create(vc), 10_000).collect();
  expect(actual).toHaveLength(5);
  expect(actual.map((row) => Object.values(row))).toEqual(expected.getRows());
});
