import type { RddLike } from "volley/extend";
import * as z from "zod";
import { idKey } from "../data/columns.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { column, fraction, learnerColumns, parseParams } from "../model/schemas.js";
import type { Column, FeatureModel, RowWith, Stage, ValueOfColumn } from "../model/types.js";
import type { FitOptions } from "../tasks/run.js";
import { type FrequentItemset, findFrequentItemsets, type Item, readItems } from "./frequent-itemsets.js";

/** The parameters of `fpGrowth`. */
export interface FpGrowthParams<Items extends string, Prediction extends string> {
  /** The column of transactions: arrays of distinct strings or numbers. Default: "items". */
  readonly itemsCol?: Items | undefined;
  /** The column to add. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
  /** The smallest share of the rows in which an itemset counts as frequent. Default: 0.3. */
  readonly minSupport?: number | undefined;
  /** The smallest confidence of a rule. Default: 0.8. */
  readonly minConfidence?: number | undefined;
}

/** A rule that says: rows with the antecedent tend to have the consequent. */
export interface AssociationRule<T = Item> {
  /** The items that a row must have for the rule to apply. */
  readonly antecedent: T[];
  /** The one item that the rule predicts. */
  readonly consequent: T[];
  /** The share of the rows with the antecedent that have the consequent. */
  readonly confidence: number;
  /** The confidence divided by the share of all rows that have the consequent. */
  readonly lift: number;
  /** The share of all rows that have both sides. */
  readonly support: number;
}

/** The model of `fpGrowth`. It predicts the consequents, of the rules that apply to a row, that the row lacks. */
export interface FpGrowthModel<Items extends string, Prediction extends string, T = Item>
  extends FeatureModel<Items, readonly T[], Prediction, T[]> {
  /** The frequent itemsets: the smallest first, and then the most frequent. */
  readonly freqItemsets: FrequentItemset<T>[];
  /** The rules, the most confident first. */
  readonly associationRules: AssociationRule<T>[];
}

/** The stage that `fpGrowth` returns. */
export interface FpGrowthStage<Items extends string, Prediction extends string>
  extends Pick<Stage<Column<Items, readonly Item[]>, FpGrowthModel<Items, Prediction>>, "stageTypes"> {
  /** Works like `Stage.fit`. The model's items have the type of those in the rows. */
  fit<Row extends RowWith<Column<Items, readonly Item[]>>>(
    rows: RddLike<Row>,
    options?: FitOptions,
  ): Promise<FpGrowthModel<Items, Prediction, ValueOfColumn<Row, Items, readonly Item[]>[number]>>;
}

const COLUMNS = { itemsCol: column.default("items"), predictionCol: learnerColumns.predictionCol };
const PARAMS = { ...COLUMNS, minSupport: fraction.default(0.3), minConfidence: fraction.default(0.8) };

/**
 * Finds frequent itemsets and association rules. The number of itemsets grows quickly as `minSupport` falls, and the
 * model holds them all.
 *
 * @example const { associationRules } = await fpGrowth({ minSupport: 0.05, minConfidence: 0.6 }).fit(baskets)
 * @see Spark's FPGrowth
 */
export function fpGrowth<Items extends string = "items", Prediction extends string = "prediction">(
  params?: FpGrowthParams<Items, Prediction>,
): NoInfer<FpGrowthStage<Items, Prediction>> {
  const settings = parseParams("fpGrowth", params, PARAMS);
  return createStage("fpGrowth", async (run, rows) => {
    const { rowCount, itemsets } = await findFrequentItemsets(run, rows, settings.itemsCol, settings.minSupport);
    const associationRules = findRules(itemsets, rowCount, settings.minConfidence);
    return model({ ...settings, freqItemsets: itemsets, associationRules });
  });
}

/** Every subset of a frequent itemset is frequent and lists its items in the same order, so the lookups succeed. */
function findRules(itemsets: readonly FrequentItemset[], rowCount: number, minConfidence: number): AssociationRule[] {
  const keyOf = (items: readonly Item[]) => JSON.stringify(items.map((item) => `${typeof item}:${item}`));
  const frequencies = new Map(itemsets.map(({ items, freq }) => [keyOf(items), freq]));
  const frequencyOf = (items: Item[]) => frequencies.get(keyOf(items))!;
  const rules: AssociationRule[] = [];
  for (const { items, freq } of itemsets) {
    if (items.length === 1) continue;
    for (const [index, item] of items.entries()) {
      const antecedent = items.toSpliced(index, 1);
      const confidence = freq / frequencyOf(antecedent);
      if (confidence < minConfidence) continue;
      const lift = confidence / (frequencyOf([item]) / rowCount);
      rules.push({ antecedent, consequent: [item], confidence, lift, support: freq / rowCount });
    }
  }
  return rules.sort((a, b) => b.confidence - a.confidence);
}

const items = z.array(z.union([z.string(), z.number(), z.bigint()]));

const model = defineModel(
  "fpGrowth",
  {
    ...COLUMNS,
    freqItemsets: z.array(z.object({ items, freq: z.number() })),
    associationRules: z.array(
      z.object({ antecedent: items, consequent: items, confidence: z.number(), lift: z.number(), support: z.number() }),
    ),
  },
  {
    step: (data) => (row) => {
      const present = new Set(readItems(row, data.itemsCol).map(idKey));
      const rules = data.associationRules.filter(({ antecedent }) =>
        antecedent.every((item) => present.has(idKey(item))),
      );
      const consequents = new Set(rules.flatMap(({ consequent }) => consequent));
      row[data.predictionCol] = [...consequents].filter((item) => !present.has(idKey(item)));
    },
  },
);
