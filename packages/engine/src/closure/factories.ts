/** Factories of functions and classes (`factory-text.ts`), compiled once a thread. */

import { remainder } from "../lib/remainder.js";
import { vectorLoops } from "../lib/vector-loops.js";
import type { Template, Tuning } from "./envelope-format.js";
import type { ReviveHost } from "./types.js";

export type Factory = (...values: readonly unknown[]) => unknown;

/** Compiled factories by place and text: a loop that captures a new number each round compiles nothing. */
const FACTORIES_MAX = 20_000;
const factories = new Map<string, Factory>();

/** Factories that give strict code: how their text begins. */
const STRICT_FACTORY = /^\([^)]*\)=>\{"use strict";/;
const strictFactories = new WeakSet<Factory>();

/** A `Tuning`, compiled. */
interface Tuned extends Tuning {
  /** Takes the same values; the factory itself where the text stays. */
  readonly factory: Factory;
  readonly lending: ((scratch: object) => Factory) | undefined;
}
const factoryToTuned = new WeakMap<Factory, Tuned>();

export function compiledFactory(template: Template, host: ReviveHost): Factory {
  const key = `${template.file}\n${template.line}:${template.column}\n${template.tuning.calledNames}\n${template.text}`;
  let factory = factories.get(key);
  if (factory === undefined) {
    const compile = (text: string) => host.compile(text, template.file, template.line, template.column) as Factory;
    factory = compile(template.text);
    const { tuning } = template;
    const tuned = (text: string) => (text === "" ? undefined : compile(text)(remainder, vectorLoops));
    factoryToTuned.set(factory, {
      factory: tuned(tuning.text) ?? factory,
      lending: tuned(tuning.lendingText),
      ...tuning,
    } as Tuned);
    if (STRICT_FACTORY.test(template.text)) strictFactories.add(factory);
    if (factories.size >= FACTORIES_MAX) factories.delete(factories.keys().next().value as string);
    factories.set(key, factory);
  }
  return factory;
}

export function givesStrictCode(factory: Factory): boolean {
  return strictFactories.has(factory);
}

export function tunedOf(factory: Factory): Tuned {
  return factoryToTuned.get(factory) as Tuned;
}
