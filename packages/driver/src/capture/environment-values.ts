/** Recognizes the captured values that the program has read from `process.env`. */

import { type AnyNode, isFunctionNode, nodesOf } from "@volley/engine/analysis/syntax.js";
import { parseSourceFile, type SourceFile, userSources } from "./modules/user-sources.js";

/** A shorter value of an environment variable may coincide with a part of another string. */
const EMBEDDED_LENGTH_MIN = 8;

/** A variable or property that is initialized from the environment: `const port = Number(process.env.PORT ?? 80)`. */
interface Setting {
  readonly name: string;
  /** The names in the initializer, among them that of the environment variable. */
  readonly words: readonly string[];
  /** The literals in the initializer, such as a default value. */
  readonly literals: readonly string[];
}

const fileToSettings = new WeakMap<SourceFile, readonly Setting[]>();

export class EnvironmentValues {
  readonly #settings: readonly Setting[];
  /** The longest first. Only variables that the program names count, because the others differ between shells. */
  readonly #embedded: readonly string[];

  constructor() {
    const files = userSources(true);
    this.#settings = files.flatMap(settingsIn);
    this.#embedded = Object.entries(process.env)
      .filter(([, value]) => String(value).length >= EMBEDDED_LENGTH_MIN)
      .filter(([name]) => files.some(({ source }) => mentions(source, name)))
      .map(([, value]) => String(value))
      .sort((a, b) => b.length - a.length);
  }

  /** Returns a text for the value of a variable or property that stays the same when the environment changes. */
  stableText(name: string, value: unknown): string {
    const text = value === undefined ? "" : String(value);
    for (const { words, literals } of this.#settings.filter((setting) => setting.name === name)) {
      const given = words.flatMap((word) => (Object.hasOwn(process.env, word) ? String(process.env[word]) : []));
      const isDerived = given.some((one) => text.includes(one) || Number(one) === value);
      if (isDerived || text === "" || text === "NaN" || literals.includes(text) || given.length === 0)
        return literals.join();
    }
    if (Object.hasOwn(process.env, name) && process.env[name] === text) return "";
    return this.#embedded.reduce((rest, embedded) => rest.replaceAll(embedded, ""), text);
  }
}

function mentions(source: string, name: string): boolean {
  return /^\w\w+$/.test(name) && new RegExp(`\\b${name}\\b`).test(source);
}

function settingsIn(file: SourceFile): readonly Setting[] {
  const known = fileToSettings.get(file);
  if (known !== undefined) return known;
  const program = file.source.includes(".env") ? parseSourceFile(file) : undefined;
  const settings = [...(program === undefined ? [] : nodesOf(program as unknown as AnyNode))].flatMap(settingsOf);
  fileToSettings.set(file, settings);
  return settings;
}

function settingsOf(node: AnyNode): Setting[] {
  const isProperty = node.type === "Property" || node.type === "PropertyDefinition";
  const isAssignment = node.type === "AssignmentExpression" || node.type === "AssignmentPattern";
  const target = (isProperty ? node["key"] : isAssignment ? node["left"] : node["id"]) as AnyNode | undefined;
  const value = (isProperty ? node["value"] : isAssignment ? node["right"] : node["init"]) as AnyNode | undefined;
  if (!target || !value || value.type === "ObjectExpression" || isFunctionNode(value)) return [];
  if (![...nodesOf(value)].some(isEnvironment)) return [];
  if (target.type !== "ObjectPattern") return settingOf(target, value);
  // `const { REGION: region = "eu" } = process.env`
  return (target["properties"] as AnyNode[]).flatMap((property) => {
    const bound = property["value"] as AnyNode | undefined;
    return bound === undefined ? [] : settingOf((bound["left"] ?? bound) as AnyNode, property);
  });
}

function settingOf(target: AnyNode, value: AnyNode): Setting[] {
  const nodes = [...nodesOf(value)];
  const nameOf = (node: AnyNode) => String(node["name"] ?? node["value"]);
  const literals = nodes.flatMap((node) => {
    if (node.type === "TemplateElement") return (node["value"] as { raw: string }).raw;
    return node.type === "Literal" ? nameOf(node) : [];
  });
  const words = [...nodes.filter(({ type }) => type === "Identifier").map(nameOf), ...literals];
  return [{ name: nameOf((target["property"] ?? target) as AnyNode), words, literals }];
}

function isEnvironment(node: AnyNode): boolean {
  return node.type === "MemberExpression" && (node["property"] as AnyNode)["name"] === "env";
}
