import { itEachSeed } from "../kit/each-seed.ts";
import { chooseSeeds } from "../kit/seeds.ts";
import { startDifferential } from "./differential.ts";
import { randomQuery } from "./random-queries.ts";

const { expectSameRows } = await startDifferential();

itEachSeed(chooseSeeds("100-124"), "random query %i returns what DuckDB returns", async (seed) => {
  const { sql, isOrdered } = randomQuery(seed);
  await expectSameRows(sql, isOrdered, ["broadcast", "shuffle", "mixed"]);
});
