/**
 * Choosing, explaining and applying a model with `volley/ml`: which films have an IMDb rating of at least 7?
 *
 * Cross-validation chooses the depth of a random forest, whose features include categories such as the genre. The program
 * prints the most important features by name, and scores the films that have no rating.
 */
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import {
  binaryClassificationEvaluator,
  crossValidator,
  oneHotEncoder,
  pipeline,
  randomForestClassifier,
  stringIndexer,
  vectorAssembler,
} from "volley/ml";
import { z } from "zod";
import { datasetFile } from "./data/vega.ts";

const Film = z.object({
  Title: z.coerce.string(),
  "Major Genre": z.string().nullable(),
  "MPAA Rating": z.string().nullable(),
  Source: z.string().nullable(),
  "Production Budget": z.number().nullable(),
  "Worldwide Gross": z.number().nullable(),
  "Running Time min": z.number().nullable(),
  "Rotten Tomatoes Rating": z.number().nullable(),
  "IMDB Rating": z.number().nullable(),
});
const NUMBERS = ["Production Budget", "Worldwide Gross", "Running Time min", "Rotten Tomatoes Rating"] as const;

function withVerdict(film: z.infer<typeof Film>) {
  const rating = film["IMDB Rating"];
  if (rating === null) return { ...film, verdict: null };
  return { ...film, verdict: rating >= 7 ? "good" : "other" };
}

export async function explainRatings(vc: VolleyContext) {
  const films = vc.jsonFile(datasetFile("movies.json"), { schema: Film, multiLine: true }).map(withVerdict).cache();

  // The forest knows that the indices of the source and the age limit are categories, and splits on sets of them.
  const features = pipeline<ReturnType<typeof withVerdict>>()
    .add(stringIndexer({ inputCol: "verdict", outputCol: "label", handleInvalid: "skip" }))
    .add(stringIndexer({ inputCol: "Source", outputCol: "source", handleInvalid: "keep" }))
    .add(stringIndexer({ inputCol: "MPAA Rating", outputCol: "ageLimit", handleInvalid: "keep" }))
    .add(stringIndexer({ inputCol: "Major Genre", outputCol: "genreIndex", handleInvalid: "keep" }))
    .add(oneHotEncoder({ inputCol: "genreIndex", outputCol: "genre" }))
    .add(
      vectorAssembler({
        inputCols: [...NUMBERS, "source", "ageLimit", "genre"],
        outputCol: "features",
        handleInvalid: "keep",
      }),
    );
  const model = await crossValidator({
    estimator: ({ maxDepth }) => features.add(randomForestClassifier({ maxDepth })),
    paramGrid: { maxDepth: [2, 6] },
    evaluator: binaryClassificationEvaluator(),
  }).fit(films);

  const { stages } = model.bestModel;
  const { featureImportances } = stages[6];
  const importances = model.featureNames().map((name, index) => ({ name, importance: featureImportances[index] ?? 0 }));
  const good = stages[0].labels.indexOf("good");
  const unrated = await model
    .transform(films.filter(({ verdict }) => verdict === null))
    .map(({ Title, probability }) => ({ title: Title, chance: probability[good] ?? 0 }))
    .collect();
  await films.unpersist();
  return {
    auc: Math.max(...model.avgMetrics),
    importances: importances.sort((a, b) => b.importance - a.importance).slice(0, 10),
    unrated: unrated.sort((a, b) => b.chance - a.chance),
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "ml-feature-importance" });
  const { auc, importances, unrated } = await explainRatings(vc);
  console.log(`cross-validated area under the ROC curve: ${auc.toFixed(3)}`);
  for (const { name, importance } of importances) console.log(`${importance.toFixed(3)}  ${name}`);
  console.log(`the most promising of ${unrated.length} films without a rating: ${unrated[0]?.title}`);
  await vc.stop();
}
