import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import * as z from "zod";
import type { ColumnSize } from "../model/features.js";
import { defineModel, type ModelData } from "../model/kinds.js";
import { createModel, createStage, fitPart, isStage } from "../model/model.js";
import { transformRows } from "../model/row-function.js";
import { nestedModels } from "../model/schemas.js";
import { withArgs } from "../tasks/kernel.js";
import { featureNames, measureInputs } from "./feature-names.js";
import type { Pipeline } from "./pipeline-types.js";

/**
 * Starts a pipeline over rows of type `Row`. Its `fit` fits each stage to the output of the earlier ones. Each of these
 * fits reads the rows again, so cache them if they are expensive to compute.
 *
 * @example
 * const model = await pipeline<Person>()
 *   .add(vectorAssembler({ inputCols: ["age", "income"], outputCol: "features" }))
 *   .add(logisticRegression({ labelCol: "churned" }))
 *   .fit(people)
 * @see Spark's Pipeline
 */
// biome-ignore lint/suspicious/noExplicitAny: without a type argument, the columns are unknown
export function pipeline<Row extends object = Record<string, any>>(...none: []): Pipeline<Row> {
  if (none.length > 0)
    throw new VolleyError("INVALID_ARGUMENT", "pipeline takes no arguments; use pipeline().add(stage)");
  return pipelineOf([]) as Pipeline<Row>;
}

function pipelineOf(stages: readonly unknown[]): object {
  const stage = createStage<object>("pipeline", async (run, rows) => {
    const fitted: ModelData[] = [];
    const inputSizes: [string, ColumnSize][][] = [];
    for (const next of stages) {
      const input = transformRows(model({ stages: [...fitted], inputSizes }), rows);
      const data = await fitPart(run, next, input);
      inputSizes.push(await measureInputs(run, data, input));
      fitted.push(data);
    }
    return model({ stages: fitted, inputSizes });
  });
  return {
    ...stage,
    add(next: unknown) {
      if (isStage(next)) return pipelineOf([...stages, next]);
      throw new VolleyError("INVALID_ARGUMENT", `add takes a stage, such as kMeans({ k: 3 }), not ${showValue(next)}`);
    },
  };
}

const model = defineModel(
  "pipeline",
  {
    stages: nestedModels,
    inputSizes: z.array(z.array(z.tuple([z.string(), z.union([z.int().min(0), z.literal("number")])]))).optional(),
  },
  {
    fields: (data) => ({
      stages: data.stages.map((stage) => createModel(stage)),
      featureNames: withArgs(featureNames, { kind: "pipeline", ...data }),
    }),
  },
);
