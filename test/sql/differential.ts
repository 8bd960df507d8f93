/** Compares queries over the tables of tables.ts with plain DuckDB, as one query, and with broadcast joins on and off. */

import { expect } from "vitest";
import { SqlSession } from "volley/sql";
import { startFixture } from "./fixture.ts";
import { actualRows, comparable, expectedRows } from "./oracle.ts";
import { createTables, SMALL_SPLITS } from "./tables.ts";

export async function startDifferential() {
  const { vc, duckDb, directory } = await startFixture();
  const sessions = {
    whole: await SqlSession.create(vc),
    broadcast: await SqlSession.create(vc, SMALL_SPLITS),
    shuffle: await SqlSession.create(vc, { ...SMALL_SPLITS, autoBroadcastJoinThreshold: -1 }),
    /** Some sides are smaller than this threshold and some are larger, against their estimates. */
    mixed: await SqlSession.create(vc, { ...SMALL_SPLITS, autoBroadcastJoinThreshold: 2500 }),
  };
  await createTables(directory, duckDb, Object.values(sessions));

  async function expectSameRows(
    sql: string,
    isOrdered: boolean,
    modes: readonly (keyof typeof sessions)[],
  ): Promise<void> {
    const expected = comparable(await expectedRows(duckDb, sql), isOrdered);
    for (const mode of ["whole", ...modes] as const) {
      expect(comparable(await actualRows(sessions[mode], sql), isOrdered), `${mode}: ${sql}`).toEqual(expected);
    }
  }
  return { duckDb, sessions, expectSameRows };
}
