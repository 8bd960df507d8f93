/** An iterative job over a cache, with a captured typed array that changes in each round. */

import { afterAll, expect, it } from "vitest";
import { VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[2]" });
afterAll(() => vc.stop());

const PLAYERS = 3_000;
const games = Array.from({ length: 40_000 }, (_, n) => ({ winner: n % PLAYERS, loser: (n * n + 7) % PLAYERS }));
type Game = (typeof games)[number];

const emptySums = () => ({ wins: new Float64Array(PLAYERS), weights: new Float64Array(PLAYERS) });
type Sums = ReturnType<typeof emptySums>;

function addGame(sums: Sums, { winner, loser }: Game, strengths: Float64Array): Sums {
  const weight = 1 / (strengths[winner]! + strengths[loser]!);
  sums.wins[winner]! += 1;
  sums.weights[winner]! += weight;
  sums.weights[loser]! += weight;
  return sums;
}

function addSums(a: Sums, b: Sums): Sums {
  return { wins: a.wins.map((x, at) => x + b.wins[at]!), weights: a.weights.map((x, at) => x + b.weights[at]!) };
}

async function ratings(sumsOf: (strengths: Float64Array) => Sums | Promise<Sums>): Promise<Float64Array> {
  const strengths = new Float64Array(PLAYERS).fill(1);
  for (let round = 0; round < 12; round++) {
    const { wins, weights } = await sumsOf(strengths);
    strengths.set(wins.map((won, player) => won / weights[player]!));
  }
  return strengths;
}

it("Bradley-Terry ratings equal those of a loop", async () => {
  const cached = vc.parallelize(games, 8).cache();
  const found = await ratings((now) =>
    cached.aggregate(emptySums(), (sums, game) => addGame(sums, game, now), addSums),
  );
  const expected = await ratings((now) => games.reduce((sums, game) => addGame(sums, game, now), emptySums()));
  expect(Math.max(...expected)).toBeGreaterThan(2);
  expect(Math.max(...found.map((rating, player) => Math.abs(rating / expected[player]! - 1)))).toBeLessThan(1e-12);
});

it("a fold whose helper writes to a large captured array fails", async () => {
  const captured = emptySums();
  const ones = new Float64Array(PLAYERS).fill(1);
  const cached = vc.parallelize(games, 2).cache();
  await cached.count();
  const folded = cached.aggregate(
    0,
    (count, game) => count + Math.sign(addGame(captured, game, ones).wins.length),
    (a, b) => a + b,
  );
  await expect(folded).rejects.toMatchObject({ code: "CAPTURE_MODIFIED" });
});
