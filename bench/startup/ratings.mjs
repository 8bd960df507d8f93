/**
 * Bradley-Terry ratings from a file of games, in 300 rounds: `node ratings.mjs loop|piscina|Volley FILE`. Each round sums the
 * wins and the weights of each player into typed arrays. It prints the ten best players.
 */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { availableParallelism } from "node:os";
import { isMainThread } from "node:worker_threads";

const PLAYERS = 5_000;
const ROUNDS = 300;

const emptySums = () => ({ wins: new Float64Array(PLAYERS), weights: new Float64Array(PLAYERS) });

function addGame(sums, { winner, loser }, strengths) {
  const weight = 1 / (strengths[winner] + strengths[loser]);
  sums.wins[winner] += 1;
  sums.weights[winner] += weight;
  sums.weights[loser] += weight;
  return sums;
}

function addSums(sums, other) {
  for (let player = 0; player < PLAYERS; player++) {
    sums.wins[player] += other.wins[player];
    sums.weights[player] += other.weights[player];
  }
  return sums;
}

function gameOf(line) {
  const [winner, loser] = line.split(",");
  return { winner: Number(winner), loser: Number(loser) };
}

async function printRatings(sumsOf) {
  let strengths = new Float64Array(PLAYERS).fill(1);
  for (let round = 0; round < ROUNDS; round++) {
    const { wins, weights } = await sumsOf(strengths);
    strengths = wins.map((won, player) => won / weights[player]);
  }
  const ranked = Array.from(strengths, (strength, player) => [player, Number(strength.toFixed(6))]);
  console.log(JSON.stringify(ranked.sort((a, b) => b[1] - a[1]).slice(0, 10)));
}

let games;

/** Sums one share of the games. A thread parses its share once, and keeps it. */
export default function sumShare({ path, share, shares, strengths }) {
  if (games === undefined) {
    const lines = readFileSync(path, "utf8").trimEnd().split("\n");
    games = lines.slice((lines.length * share) / shares, (lines.length * (share + 1)) / shares).map(gameOf);
  }
  const sums = emptySums();
  for (const game of games) addGame(sums, game, strengths);
  return sums;
}

const ENGINES = {
  loop: (path) => printRatings((strengths) => sumShare({ path, share: 0, shares: 1, strengths })),

  async piscina(path) {
    const { Piscina } = createRequire(new URL("../.peers/node/package.json", import.meta.url))("piscina");
    const shares = availableParallelism();
    // A pool for each share, so that a thread always gets the games that it has parsed.
    const pools = Array.from(
      { length: shares },
      () => new Piscina({ filename: import.meta.url, maxThreads: 1, minThreads: 1 }),
    );
    await printRatings(async (strengths) => {
      const sums = await Promise.all(pools.map((pool, share) => pool.run({ path, share, shares, strengths })));
      return sums.reduce(addSums);
    });
  },

  async Volley(path) {
    const { VolleyContext } = await import("volley");
    const vc = await VolleyContext.create();
    const cached = vc.textFile(path).map(gameOf).cache();
    await printRatings((strengths) =>
      cached.aggregate(emptySums(), (sums, game) => addGame(sums, game, strengths), addSums),
    );
    await vc.stop();
  },
};

if (isMainThread) await ENGINES[process.argv[2]](process.argv[3]);
