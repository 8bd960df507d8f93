/**
 * Finds the environment variables that code reads. It follows `process.env` through members, variables and captured values,
 * so that `row.env.TOKEN` does not send the driver's TOKEN to a cluster. The order of statements is ignored.
 *
 * The answer is complete only if every use of `process.env` names a variable, gives it another name, or tests that it exists.
 */

import { keyOf, literalKey, nameOf } from "@volley/engine/analysis/member-names.js";
import { childrenOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, CallExpression, Identifier, ImportDeclaration, NewExpression } from "acorn";
import { type Answer, answerOf } from "./answer.js";
import { stringOf } from "./module-loads.js";
import { type SyntaxTree, unwrapped } from "./syntax-tree.js";

/** The global object, `process` or `process.env`. No other value matters here. */
export type EnvironmentValue = "global" | "process" | "env";
type Named = readonly (readonly [name: string, value: EnvironmentValue])[];
type Values = readonly EnvironmentValue[];

export const UNNAMED_VARIABLES = "the environment variables that the code reads without naming them";
export const PROCESS_MODULE = /^(node:)?process$/;
const GLOBALS = new Map<string, EnvironmentValue>([
  ["process", "process"],
  ["globalThis", "global"],
  ["global", "global"],
]);

/** Returns the value of a member of the global object or of `process`. */
export function builtinMember(object: EnvironmentValue, key: string): Values {
  if (object === "global") return GLOBALS.has(key) ? [key === "process" ? "process" : "global"] : [];
  if (object === "env") return [];
  if (key === "env") return ["env"];
  return key === "default" ? ["process"] : [];
}

export function findEnvironmentReads(
  sources: readonly { readonly tree: SyntaxTree; readonly captured: Named }[],
  properties: Named,
): Answer<string> {
  const flow = new Flow();
  for (const [name, value] of properties) flow.add(`.${name}`, [value]);
  const scans = sources.map(({ tree, captured }) => new Scan(tree, captured, flow));
  // A later statement can show that an earlier one receives the environment.
  while (flow.takeChange()) {
    for (const scan of scans) scan.run();
  }
  return answerOf(flow.names, flow.isIncomplete ? UNNAMED_VARIABLES : undefined);
}

/**
 * The values that each holder may have. A holder is a declared variable, `.name` for all properties of that name, or `name`
 * for all variables of that name. Calls are not followed: once `process.env` is an argument, every variable `env` may hold it.
 */
class Flow {
  readonly names = new Set<string>();
  isIncomplete = false;
  readonly #holderToValues = new Map<object | string, Values>();
  #hasChanged = true;

  of(holder: object | string): Values {
    return this.#holderToValues.get(holder) ?? [];
  }

  add(holder: object | string, values: Values): void {
    if (values.every((value) => this.of(holder).includes(value))) return;
    this.#holderToValues.set(holder, [...new Set([...this.of(holder), ...values])]);
    this.#hasChanged = true;
  }

  takeChange(): boolean {
    const hasChanged = this.#hasChanged;
    this.#hasChanged = false;
    return hasChanged;
  }
}

class Scan {
  readonly #root: AnyNode;
  readonly #flow: Flow;
  readonly #captured: Named;
  readonly #identifierToVariable = new Map<object, object>();

  /** `captured` has the values of free names, and of the parameters of a factory. */
  constructor({ root, scopes }: SyntaxTree, captured: Named, flow: Flow) {
    this.#root = root;
    this.#flow = flow;
    this.#captured = captured;
    for (const { variables, block } of scopes.scopes) {
      for (const variable of variables) {
        if ((block as object) === root) flow.add(variable, this.#capturedAs(variable.name));
        for (const node of [...variable.identifiers, ...variable.references.map(({ identifier }) => identifier)])
          this.#identifierToVariable.set(node, variable);
      }
    }
  }

  run(): void {
    this.#evaluate(this.#root);
  }

  /** Records the reads in a node, and returns the values that it may have. */
  #evaluate(wrapped: AnyNode | null | undefined): Values {
    if (!wrapped) return [];
    const node = unwrapped(wrapped);
    switch (node.type) {
      case "Identifier":
        return this.#valuesOfName(node);
      case "MemberExpression":
        if (node.computed) this.#evaluate(node.property);
        return this.#member(this.#evaluate(node.object), keyOf(node));
      case "AwaitExpression":
      case "SpreadElement":
        return this.#evaluate(node.argument);
      case "LogicalExpression": {
        const left = this.#evaluate(node.left);
        return [...(node.operator === "&&" ? [] : left), ...this.#evaluate(node.right)];
      }
      case "ConditionalExpression":
        this.#evaluate(node.test);
        return [...this.#evaluate(node.consequent), ...this.#evaluate(node.alternate)];
      case "ObjectExpression":
        // A copy made by `...` has the same variables.
        return node.properties.flatMap((property) => this.#evaluate(property));
      case "AssignmentExpression":
      case "AssignmentPattern":
        return this.#assign(node.left, this.#evaluate(node.right));
      case "ImportExpression":
        return PROCESS_MODULE.test(stringOf(node.source) ?? "") ? ["process"] : this.#evaluateChildren(node);
      case "CallExpression":
      case "NewExpression":
        return this.#call(node);
      default:
        this.#evaluateForEffects(node);
        return [];
    }
  }

  #evaluateForEffects(node: AnyNode): void {
    if (node.type === "VariableDeclarator") {
      this.#assign(node.id, this.#evaluate(node.init));
    } else if (node.type === "ObjectPattern") {
      this.#assign(node, []);
    } else if (node.type === "Property" || node.type === "PropertyDefinition" || node.type === "MethodDefinition") {
      if (node.computed) this.#evaluate(node.key);
      this.#store(keyOf(node), this.#evaluate(node.value));
    } else if (node.type === "BinaryExpression" && node.operator === "in") {
      this.#evaluate(node.left);
      this.#member(this.#evaluate(node.right), literalKey(node.left));
    } else if (node.type === "ImportDeclaration") {
      this.#import(node);
    } else if (node.type === "ExportNamedDeclaration" && node.declaration?.type === "VariableDeclaration") {
      for (const { id, init } of node.declaration.declarations) this.#escape(this.#assign(id, this.#evaluate(init)));
    } else if (/^(Unary|Binary)Expression$|^(If|Expression)Statement$/.test(node.type)) {
      for (const child of childrenOf(node)) this.#evaluate(child);
    } else if ("params" in node && "body" in node) {
      for (const parameter of node.params) this.#assign(parameter, []);
      this.#escape(this.#evaluate(node.body));
    } else {
      this.#evaluateChildren(node);
    }
  }

  #evaluateChildren(node: AnyNode): Values {
    for (const child of childrenOf(node)) this.#escape(this.#evaluate(child));
    return [];
  }

  #call({ callee, arguments: args }: CallExpression | NewExpression): Values {
    // A method such as `process.env.hasOwnProperty(name)` may read any variable.
    if (callee.type === "MemberExpression") {
      const receivers = this.#evaluate(callee.object);
      this.#flow.isIncomplete ||= receivers.includes("env");
      if (callee.computed) this.#evaluate(callee.property);
    } else {
      this.#evaluate(callee);
    }
    // `Object.keys(process.env)` and the like do not hand the environment to the user's own functions.
    const isBuiltin =
      callee.type === "MemberExpression" && /^(Object|Reflect|JSON|console)$/.test(nameOf(callee.object));
    for (const values of args.map((argument) => this.#evaluate(argument))) {
      if (isBuiltin) this.#flow.isIncomplete ||= values.includes("env") || values.includes("process");
      else this.#escape(values);
    }
    return PROCESS_MODULE.test(stringOf(args[0]) ?? "") ? ["process"] : [];
  }

  #import({ source, specifiers }: ImportDeclaration): void {
    for (const item of PROCESS_MODULE.test(String(source.value)) ? specifiers : [])
      this.#assign(
        item.local,
        builtinMember("process", item.type === "ImportSpecifier" ? nameOf(item.imported) : "default"),
      );
  }

  #capturedAs(name: string): Values {
    return this.#captured.flatMap(([captured, value]) => (captured === name ? value : []));
  }

  #valuesOfName(identifier: Identifier): Values {
    const { name } = identifier;
    const variable = this.#identifierToVariable.get(identifier);
    if (variable !== undefined) return [...this.#flow.of(variable), ...this.#flow.of(name)];
    return [...this.#capturedAs(name), ...builtinMember("global", name)];
  }

  /** Returns the values of a member of `objects`, and records its name if one of them is the environment. */
  #member(objects: Values, key: string | number | undefined): Values {
    if (key === undefined) {
      this.#flow.isIncomplete ||= objects.includes("env");
      return [];
    }
    if (objects.includes("env")) this.#flow.names.add(String(key));
    return [...objects.flatMap((object) => builtinMember(object, String(key))), ...this.#flow.of(`.${key}`)];
  }

  #assign(wrapped: AnyNode, values: Values): Values {
    const target = unwrapped(wrapped);
    if (target.type === "Identifier") {
      const variable = this.#identifierToVariable.get(target);
      if (variable === undefined) this.#escape(values);
      else this.#flow.add(variable, values);
    } else if (target.type === "MemberExpression") {
      this.#evaluate(target);
      this.#store(keyOf(target), values);
    } else if (target.type === "AssignmentPattern") {
      this.#assign(target.left, [...values, ...this.#evaluate(target.right)]);
    } else if (target.type === "ObjectPattern") {
      for (const property of target.properties) {
        if (property.type === "RestElement") this.#assign(property.argument, values);
        else this.#assign(property.value, this.#member(values, keyOf(property)));
      }
    } else {
      for (const child of childrenOf(target)) this.#assign(child, []);
    }
    return values;
  }

  #store(key: string | number | undefined, values: Values): void {
    this.#escape(values);
    if (key !== undefined) this.#flow.add(`.${key}`, values);
  }

  /** The values go where they cannot be followed with certainty. */
  #escape(values: Values): void {
    if (values.includes("process")) this.#flow.add(".env", ["env"]);
    if (!values.includes("env")) return;
    this.#flow.isIncomplete = true;
    this.#flow.add("env", ["env"]);
  }
}
