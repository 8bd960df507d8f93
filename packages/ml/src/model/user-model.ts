/** The model of a stage that a user has defined: saved state, and a function that is attached by name. */

import { VolleyError } from "volley";
import { checkOptions, userFunctionError } from "volley/extend";
import { showValue } from "volley/internal";
import * as z from "zod";
import { readPresent } from "../data/columns.js";
import { unknownColumn } from "./features.js";
import { damagedModel, defineModel, type ModelData } from "./kinds.js";
import { column } from "./schemas.js";

export type Compute = (value: unknown, state: unknown) => unknown;

/** What `defineStage` returns, as far as loading needs it. */
export interface NamedCode {
  readonly stageName: string;
  readonly compute: Compute;
}

export const USER_COLUMNS = {
  inputCol: column.optional(),
  inputCols: z.array(column).min(1).optional(),
  outputCol: column,
};

export type UserColumns = z.output<z.ZodObject<typeof USER_COLUMNS>>;

export function readInput({ inputCol, inputCols }: UserColumns, row: unknown): unknown {
  return inputCols?.map((name) => readPresent(row, name)) ?? readPresent(row, inputCol!);
}

export const userModel = defineModel(
  "user",
  { ...USER_COLUMNS, stageName: z.string(), state: z.unknown().optional(), compute: z.custom<Compute>().optional() },
  {
    features: ({ outputCol }) => unknownColumn(outputCol),
    isConsistent: ({ inputCol, inputCols }) => (inputCol === undefined) !== (inputCols === undefined),
    step: (data) => (row) => {
      const input = readInput(data, row);
      try {
        row[data.outputCol] = data.compute!(input, data.state);
      } catch (error) {
        throw userFunctionError(data.stageName, error);
      }
      if (row[data.outputCol] instanceof Promise)
        throw new VolleyError("PROMISE_IN_SYNC_FUNCTION", `the transform of ${data.stageName} must be synchronous`);
    },
  },
);

/** Gives the user's stages within a loaded model their functions. */
export function attachCode(root: ModelData, method: string, options: { readonly stages?: unknown }): ModelData {
  const isCode = (value: unknown) => typeof Object(value).compute === "function";
  const isList = (value: unknown) => Array.isArray(value) && value.every(isCode);
  checkOptions(options, method, { stages: [isList, "an array of results of defineStage"] });
  const known = (options.stages ?? []) as readonly NamedCode[];
  const attach = (data: ModelData & Partial<NamedCode>): ModelData & Partial<NamedCode> => {
    if (data.stages !== undefined) return { ...data, stages: data.stages.map(attach) };
    if (data.kind !== "user") return data;
    const matches = new Set(known.filter(({ stageName }) => stageName === data.stageName));
    if (matches.size === 1) return { ...data, compute: [...matches][0]!.compute };
    const advice = `pass exactly one definition with that name to ${method}, as { stages: [definition] }`;
    throw damagedModel(`it uses your stage ${showValue(data.stageName)}; ${advice}`);
  };
  return attach(root);
}
