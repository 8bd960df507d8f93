/** A probe passes an operand through a struct whose field has a numbered name, by which DuckDB's binder reports its type. */

import { type PlanField, typeOf } from "../../analysis/plan-types.js";
import { GENERATED_PREFIX } from "../../base/sql-text.js";
import { findAll } from "../../logical/syntax-tree.js";
import type { SqlType } from "../../types/sql-type.js";
import { UNKNOWN } from "../operand.js";

const PREFIX = `${GENERATED_PREFIX}type`;
const END = `${GENERATED_PREFIX}end`;
const TYPE_IN_ERROR = new RegExp(String.raw`STRUCT\((${PREFIX}\d+) (.*?), ${END} `, "s");

export class Probe {
  readonly name: string;
  type = UNKNOWN;
  /** Set if the operands that share this probe have different types. Each then gets a probe of its own. */
  isAmbiguous = false;

  constructor(id: number) {
    this.name = `${PREFIX}${id}`;
  }

  /** Returns an expression with the operand's value. The bound plan then has its type. */
  around(sql: string): string {
    return `struct_extract(struct_pack(${this.name} := ${sql}), '${this.name}')`;
  }

  /** Returns an expression that stops the binder with an error that has the operand's type, whatever the SQL around it is. */
  failingAround(sql: string): string {
    return `sqrt(struct_pack(${this.name} := ${sql}, ${END} := 0))`;
  }
}

/** Returns the different types of each probe, by its name. */
export function typesInPlan(plan: object | undefined): Map<string, SqlType[]> {
  const isProbe = (node: object): node is Required<PlanField> =>
    "first" in node && typeof node.first === "string" && node.first.startsWith(PREFIX);
  const found = new Map<string, SqlType[]>();
  for (const { first: name, second } of findAll(plan, isProbe)) {
    const type = typeOf(second);
    const known = found.get(name) ?? [];
    if (!known.some(({ sql }) => sql === type.sql)) found.set(name, [...known, type]);
  }
  return found;
}

/** Returns the name of the probe that has caused an error of the binder, if one has, and the SQL of its type. */
export function typeInError(message: string): { name: string; type: string } | undefined {
  const [, name, type] = TYPE_IN_ERROR.exec(message) ?? [];
  return name === undefined || type === undefined ? undefined : { name, type };
}
