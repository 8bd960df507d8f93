/**
 * Builds one module from the examples in doc comments, with one function per example. The `world` argument provides the
 * names that examples assume.
 */

import { transformSync } from "esbuild";
import { parseSync } from "vite";
import type { ApiItem } from "../../../scripts/api-reference/model.ts";

export interface Example {
  /** `RDD.map`, and a number where there are several. */
  readonly name: string;
  readonly text: string;
  /** The result stated in the example's trailing comment, if that is a list of values. */
  readonly stated: readonly unknown[] | undefined;
}

/** All examples of the API reference. */
export function docExamples(items: readonly ApiItem[]): readonly Example[] {
  return items.flatMap(({ name, examples }) =>
    examples.map((text, index) => ({
      name: index === 0 ? name : `${name} ${index + 1}`,
      text,
      stated: statedBy(text),
    })),
  );
}

function statedBy(text: string): readonly unknown[] | undefined {
  const comment = /[^:]\/\/ ([^\n]*)$/.exec(text)?.[1]?.replace(/ in some order$/, "");
  if (comment === undefined) return undefined;
  try {
    return new Function(`"use strict"; return [${comment}];`)() as unknown[];
  } catch {
    return undefined; // words, or a type
  }
}

/**
 * Returns the module's JavaScript source. It exports `run`, which maps each name to a function that takes the world and
 * resolves with the value of the example's last statement.
 */
export function exampleModule(examples: readonly Example[], worldNames: readonly string[]): string {
  const functions = examples.map(
    ({ name, text }) =>
      `${JSON.stringify(name)}: async (world) => { let { ${worldNames.join(", ")} } = world; {\n${returningLast(text)}\n} },`,
  );
  const source = `export const run = {\n${functions.join("\n")}\n};\n`;
  return transformSync(source, { loader: "ts", format: "esm", target: "node26" }).code;
}

/**
 * Makes the function return its last statement: the value of an expression, or of the single variable that it declares.
 */
function returningLast(text: string): string {
  const { program } = parseSync("example.ts", text);
  const last = program.body.at(-1);
  if (last?.type === "ExpressionStatement") {
    const { start, end } = last.expression;
    return `${text.slice(0, last.start)}return (${text.slice(start, end)});`;
  }
  const isPlain = last?.type === "VariableDeclaration" && (last.kind === "const" || last.kind === "let");
  const id = isPlain && last.declarations.length === 1 ? last.declarations[0]?.id : undefined;
  return id?.type === "Identifier" ? `${text}\nreturn ${id.name};` : text;
}
