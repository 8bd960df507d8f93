/** Compiles the factories of functions and classes (`factory-source.ts`) once per thread. */

import { BoundedMap } from "../lib/bounded-map.js";
import type { Template } from "./envelope-format.js";
import type { DeserializeHost } from "./types.js";

export type Factory = (...values: readonly unknown[]) => unknown;

/**
 * Factories are cached by location and source, so a loop that captures a new number in each iteration does not
 * recompile.
 */
const FACTORIES_MAX = 20_000;
const factories = new BoundedMap<string, Factory>(FACTORIES_MAX);

export function compiledFactory(template: Template, host: DeserializeHost): Factory {
  const key = `${template.file}\n${template.line}:${template.column}\n${template.text}`;
  return factories.getOrCreate(
    key,
    () => host.compile(template.text, template.file, template.line, template.column) as Factory,
  );
}

/** What a function was created from, so that the `arrayPooling` pass can create a rewritten copy. */
export interface Recipe {
  readonly template: Template;
  /** The factory's arguments. */
  readonly values: readonly unknown[];
}

const recipes = new WeakMap<object, Recipe>();

export function recordRecipe(fn: object, recipe: Recipe): void {
  recipes.set(fn, recipe);
}

export function recipeOf(fn: object): Recipe | undefined {
  return recipes.get(fn);
}
