/**
 * Builds the values of a nested column from the levels of its leaves, with one generated function for each group and list.
 * See "Record Assembly" in the Dremel paper (Melnik et al., 2010).
 *
 * A list in the standard form becomes an array. Any other group becomes an object, and a repeated field an array.
 */

import type { SchemaTree } from "hyparquet";
import { compileCached, keyCode } from "../base/generated-code.js";
import type { LeafCursor } from "./leaf-cursor.js";

/** Takes the cursors of the leaves in the order of the schema, and returns the function that reads the next row's value. */
export type Assembler = (leaves: readonly LeafCursor[]) => () => unknown;

interface Levels {
  readonly repetition: number;
  readonly definition: number;
}

/** Returns the leaves of a node in the order of the schema, each with the nodes that lead to it. */
export function leafPathsOf(node: SchemaTree): SchemaTree[][] {
  return node.children.length === 0 ? [[node]] : node.children.flatMap(leafPathsOf).map((path) => [node, ...path]);
}

/** In the generated code, `r` is the repetition level that the next entry of each of a node's leaves must have. */
export function assemblerOf(column: SchemaTree): Assembler {
  const functions: string[] = [];
  let leafCount = 0;

  function define(body: string): string {
    const name = `read${functions.length}`;
    functions.push(`function ${name}(r) { ${body} }`);
    return `${name}(r)`;
  }

  /** Returns the expression for a field. `parent` has the levels of an entry in which the field's parent is present. */
  function fieldCode(node: SchemaTree, parent: Levels, isListWrapper = false): string {
    const { repetition_type: type } = node.element;
    if (type === "REQUIRED") return presentCode(node, parent);
    const own = { repetition: parent.repetition + (type === "REPEATED" ? 1 : 0), definition: parent.definition + 1 };
    const first = leafCount;
    const present = isListWrapper ? fieldCode(node.children[0]!, own) : presentCode(node, own);
    const isAbsent = `leaf${first}.definition() < ${own.definition}`;
    const skips = Array.from(
      { length: leafCount - first },
      (_, at) => `leaf${first + at}.skip(r, ${parent.definition})`,
    );
    if (type !== "REPEATED") return `(${isAbsent} ? (${skips.join(", ")}, null) : ${present})`;
    return define(`const items = [];
      if (${isAbsent}) { ${skips.join("; ")}; return items; }
      do { items.push(${present}); r = ${own.repetition}; } while (leaf${first}.repetition() === r);
      return items;`);
  }

  function presentCode({ children, element }: SchemaTree, levels: Levels): string {
    if (children.length === 0) return `leaf${leafCount++}.take(r, ${levels.definition})`;
    if (element.converted_type === "LIST") return fieldCode(children[0]!, levels, true);
    const properties = children.map((child) => `${keyCode(child.element.name)}: ${fieldCode(child, levels)}`);
    return define(`return { ${properties.join(", ")} };`);
  }

  const value = fieldCode(column, { repetition: 0, definition: 0 });
  const leaves = Array.from({ length: leafCount }, (_, at) => `const leaf${at} = leaves[${at}];`);
  return compileCached([...leaves, ...functions, `return (r = 0) => ${value};`].join("\n"), "leaves");
}
