/**
 * Finds the environment variables that a serialized function reads by name. It follows `process.env` through member
 * accesses, local variables and captured values, so that `row.env.TOKEN` does not send the driver's TOKEN to a cluster.
 */

import { literalKey, memberName } from "@volley/engine/analysis/member-names.js";
import { parseFunctionSource } from "@volley/engine/analysis/parse-function.js";
import { analyzeScopes } from "@volley/engine/analysis/scopes.js";
import { type AnyNode, nodesOf } from "@volley/engine/analysis/syntax.js";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import { type EnvelopeReader, type NodeRecord, NodeRef, type Slot } from "@volley/engine/closure/envelope-reader.js";

/** What an expression may evaluate to, as far as that can lead to `process.env`. A record is a captured object. */
type Value = "global" | "process" | "env" | NodeRecord;

/** The source of a function's factory, and the values that each of its captured variables has in an envelope. */
export interface CapturedSource {
  readonly text: string;
  readonly nameToSlots: ReadonlyMap<string, readonly Slot[]>;
}

const PROCESS_MODULE = /^(node:)?process$/;
const GLOBALS: Readonly<Record<string, Value>> = { process: "process", globalThis: "global", global: "global" };

/**
 * Calls cannot be followed. Once a function passes `process.env` on, every variable named `env` may hold it, and once it
 * is stored in an object, so may every property named `env`.
 */
interface Findings {
  readonly names: Set<string>;
  isPassedOn: boolean;
  isStored: boolean;
}

/** Returns the names of the variables that the functions of an envelope read. */
export function namedVariables(reader: EnvelopeReader, sources: readonly CapturedSource[]): string[] {
  const isEnvironment = (slot: Slot) => capturedValues(reader, slot).includes("env");
  const relevant = sources.filter(
    ({ text, nameToSlots }) => /\benv\b/.test(text) || [...nameToSlots.values()].some((all) => all.some(isEnvironment)),
  );
  if (relevant.length === 0) return [];
  const findings: Findings = { names: new Set(), isPassedOn: false, isStored: false };
  for (let id = 0; id < reader.nodeCount; id++) {
    const { keys, values } = reader.record(id);
    findings.isStored ||= isEnvironment(values[keys.indexOf("env")]);
  }
  const scans = relevant.map((source) => new Scan(reader, source, findings));
  // A later function can show that an earlier one receives the environment.
  for (const scan of [...scans, ...scans]) scan.run();
  return [...findings.names];
}

class Scan {
  readonly #reader: EnvelopeReader;
  readonly #findings: Findings;
  readonly #nodes: AnyNode[] = [];
  /** The declared variable that each identifier refers to. */
  readonly #variables = new Map<object, object>();
  readonly #variableToValues = new Map<object, Set<Value>>();

  constructor(reader: EnvelopeReader, { text, nameToSlots }: CapturedSource, findings: Findings) {
    this.#reader = reader;
    this.#findings = findings;
    const root = parseFunctionSource(text)?.node;
    if (root === undefined) return;
    this.#nodes = [...nodesOf(root)].sort((a, b) => a.start - b.start);
    for (const { variables, block } of analyzeScopes(root).scopes) {
      for (const variable of variables) {
        const slots = (block as object) === root ? (nameToSlots.get(variable.name) ?? []) : [];
        this.#variableToValues.set(variable, new Set(slots.flatMap((slot) => capturedValues(reader, slot))));
        for (const { identifier } of variable.references) this.#variables.set(identifier, variable);
      }
    }
  }

  run(): void {
    for (const node of this.#nodes) {
      const child = (field: string) => node[field] as AnyNode;
      if (node.type === "MemberExpression") this.#valuesOf(node);
      else if (node.type === "VariableDeclarator") this.#assign(child("id"), this.#valuesOf(child("init")));
      else if (/^Assignment/.test(node.type)) this.#assign(child("left"), this.#valuesOf(child("right")));
      else if (node["operator"] === "in") this.#members(this.#valuesOf(child("right")), literalKey(child("left")));
      else if (node.type === "PropertyDefinition") this.#store([node]);
      else if (node.type === "ObjectExpression") this.#store(node["properties"] as AnyNode[]);
      else if (node.type === "ReturnStatement") this.#passOn([child("argument")]);
      else if (node.type === "ArrowFunctionExpression") this.#passOn([child("body")]);
      else if (node["arguments"] !== undefined && !isBuiltinCall(node)) this.#passOn(node["arguments"] as AnyNode[]);
      // A parameter pattern such as `({ env: { TOKEN } })` or `({ env })`.
      if (this.#findings.isStored && node.type === "ObjectPattern") this.#assign(node, []);
    }
  }

  #valuesOf(node: AnyNode | null): Value[] {
    const of = (field: string) => this.#valuesOf(node![field] as AnyNode);
    switch (node?.type) {
      case "Identifier":
        return this.#valuesOfName(node);
      case "MemberExpression":
        return this.#members(of("object"), keyOf(node, "property"));
      case "ChainExpression":
        return of("expression");
      case "AwaitExpression":
      case "SpreadElement":
        return of("argument");
      case "LogicalExpression":
        return [...of("left"), ...of("right")];
      case "ConditionalExpression":
        return [...of("consequent"), ...of("alternate")];
      case "ObjectExpression":
        return (node["properties"] as AnyNode[]).flatMap((property) => this.#valuesOf(property));
      case "CallExpression":
        return PROCESS_MODULE.test(String((node["arguments"] as AnyNode[])[0]?.["value"])) ? ["process"] : [];
      default:
        return [];
    }
  }

  #valuesOfName(identifier: AnyNode): Value[] {
    const name = identifier["name"] as string;
    const variable = this.#variables.get(identifier);
    if (variable === undefined) return Object.hasOwn(GLOBALS, name) ? [GLOBALS[name]!] : [];
    const { isPassedOn, isStored } = this.#findings;
    return name === "env" && (isPassedOn || isStored) ? ["env"] : [...this.#variableToValues.get(variable)!];
  }

  /** Returns the values of a member of `objects`, and records the name if one of them is the environment. */
  #members(objects: readonly Value[], key: string | number | undefined): Value[] {
    if (key === undefined) return [];
    if (objects.includes("env")) this.#findings.names.add(String(key));
    if (key === "env" && this.#findings.isStored) return ["env"];
    return objects.flatMap((object) => {
      if (typeof object === "string") return builtinMember(object, String(key));
      return capturedValues(this.#reader, object.values[object.keys.indexOf(String(key))]);
    });
  }

  #assign(target: AnyNode, values: readonly Value[]): void {
    if (target.type === "MemberExpression") this.#findings.isStored ||= values.includes("env");
    else if (target.type === "AssignmentPattern") this.#assign(target["left"] as AnyNode, values);
    else if (target.type === "ObjectPattern") {
      for (const property of target["properties"] as AnyNode[]) {
        if (property.type === "RestElement") this.#assign(property["argument"] as AnyNode, values);
        else this.#assign(property["value"] as AnyNode, this.#members(values, keyOf(property, "key")));
      }
    } else {
      const held = this.#variableToValues.get(this.#variables.get(target) ?? target);
      for (const value of values) held?.add(value);
    }
  }

  #store(properties: readonly AnyNode[]): void {
    this.#findings.isStored ||= properties.some(({ value }) => this.#valuesOf(value as AnyNode).includes("env"));
  }

  #passOn(nodes: readonly (AnyNode | null)[]): void {
    const values = nodes.flatMap((node) => this.#valuesOf(node));
    this.#findings.isPassedOn ||= values.includes("env");
    this.#findings.isStored ||= values.includes("process");
  }
}

function capturedValues(reader: EnvelopeReader, slot: Slot): Value[] {
  if (!(slot instanceof NodeRef)) return [];
  const record = reader.record(slot.id);
  const follow = (start: Value, path: readonly string[]) =>
    path.reduce<Value[]>((values, key) => values.flatMap((value) => builtinMember(value, key)), [start]);
  if (record.kind === NODE.global) return follow("global", record.strings);
  if (record.kind === NODE.cell) return capturedValues(reader, record.slots[0]);
  if (record.kind !== NODE.module) return [record];
  return PROCESS_MODULE.test(record.strings[0]!) ? follow("process", record.strings.slice(2)) : [];
}

function builtinMember(object: Value, key: string): Value[] {
  if (object === "global") return Object.hasOwn(GLOBALS, key) ? [GLOBALS[key]!] : [];
  if (object !== "process") return [];
  return key === "env" ? ["env"] : key === "default" ? ["process"] : [];
}

/** Returns the name of a member or property, unless it is computed at run time. */
function keyOf(node: AnyNode, field: "property" | "key"): string | number | undefined {
  const key = node[field] as AnyNode;
  if (key.type === "TemplateLiteral") {
    const [only, ...others] = key["quasis"] as { value: { cooked: string } }[];
    return others.length === 0 ? only?.value.cooked : undefined;
  }
  return node["computed"] === true || key.type === "Literal" ? literalKey(key) : memberName(key);
}

/** `Object.keys(process.env)` and the like do not hand the environment to the user's own functions. */
function isBuiltinCall(call: AnyNode): boolean {
  const { object, property } = call["callee"] as { object?: { name?: string }; property?: { name?: string } };
  return /^(Object\.(keys|values|entries|hasOwn)|JSON\..*|console\..*)$/.test(`${object?.name}.${property?.name}`);
}
