/**
 * Recommendation with `volley/ml`: new routes for US airports, from the number of flights on each route in 2008.
 *
 * Origins are the users, destinations are the items, and flights are implicit feedback. A fifth of the routes is held
 * out, and the quality is the share of them that are among the ten best new destinations of their origin. The baseline
 * recommends the destinations with the most routes.
 */
import { fileURLToPath } from "node:url";
import { type RDD, VolleyContext } from "volley";
import { als } from "volley/ml";
import { datasetFile } from "./data/vega.ts";

const SUGGESTIONS = 10;

interface Route {
  user: string;
  item: string;
  rating: number;
}

/** Returns the best destinations of each origin that it has no route to. */
function newDestinations(rankings: RDD<[string, string[]]>, known: RDD<Route>): RDD<[string, string[]]> {
  return rankings
    .join(known.map(({ user, item }) => [user, item]).groupByKey())
    .mapValues(([ranking, served]) => ranking.filter((item) => !served.includes(item)).slice(0, SUGGESTIONS));
}

function recall(suggestions: RDD<[string, string[]]>, heldOut: RDD<Route>): Promise<number> {
  return heldOut
    .map(({ user, item }) => [user, item])
    .leftOuterJoin(suggestions)
    .map(([, [item, suggested]]) => (suggested?.includes(item) ? 1 : 0))
    .mean();
}

export async function recommendRoutes(vc: VolleyContext) {
  const routes = vc
    .textFile(datasetFile("flights-airport.csv"), 2)
    .filter((line) => !line.startsWith("origin,"))
    .map((line): Route => {
      const [user = "", item = "", flights] = line.split(",");
      return { user, item, rating: Math.log1p(Number(flights)) };
    });
  const [training, heldOut] = routes.randomSplit([0.8, 0.2], 1);

  const model = await als({ implicitPrefs: true, rank: 6, alpha: 0.5, maxIter: 8 }).fit(training);
  // No airport needs a route that it has, or one to itself.
  const exclude = training.flatMap(({ user, item }) => [
    { user, item },
    { user, item: user },
  ]);
  const suggestions = model
    .recommendForAllUsers(SUGGESTIONS, { exclude })
    .map(({ id, recommendations }) => [id, recommendations.map((item) => item.id)]);

  const routeCounts = await training.map(({ item }) => item).countByValue();
  const popular = [...routeCounts].sort((a, b) => b[1] - a[1]).map(([item]) => item);
  const byPopularity = model.userFactors.map(({ id }) => [id, popular.filter((item) => item !== id)]);

  return {
    recall: await recall(suggestions, heldOut),
    baseline: await recall(newDestinations(byPopularity, training), heldOut),
    forHonolulu: (await suggestions.lookup("HNL")).flat(),
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "ml-recommendation" });
  const result = await recommendRoutes(vc);
  console.log(`held-out routes among the top ${SUGGESTIONS}: ${result.recall.toFixed(3)}`);
  console.log(`the same for the most popular destinations: ${result.baseline.toFixed(3)}`);
  console.log(`suggested for Honolulu: ${result.forHonolulu.join(" ")}`);
  await vc.stop();
}
