/**
 * An expression is a tree. A `Column` holds an `Expression`, which names columns and has JavaScript values. When an action
 * runs, bind.ts turns it into a `Bound` one, whose footprint is known, and resolve.ts writes the SQL of that.
 */

import { quoteString } from "../base/sql-text.js";
import type { Trait } from "../base/traits.js";
import type { RegisteredFunction } from "../sources/table.js";
import type { OperationName } from "../spark/function-table.js";
import type { Footprint } from "./footprint.js";

/** A tree whose leaves have not been looked up yet. */
export type Expression =
  | CallNode<Expression>
  | WindowNode<Expression>
  | TemplateNode<Expression>
  | LambdaNode<Expression>
  | ColumnNode
  | LiteralNode
  | NameNode
  | ValueNode
  | TextNode
  | UdfNode;

/** A tree over the columns of known inputs. */
export type Bound =
  | CallNode<Bound>
  | WindowNode<Bound>
  | TemplateNode<Bound>
  | LambdaNode<Bound>
  | ColumnNode
  | LiteralNode
  | ParameterNode
  | FragmentNode;

/** A column as the user wrote it, such as `price` or `s.price`. */
export interface NameNode {
  readonly kind: "name";
  readonly name: string;
  /** The input of a join or a merge in which to look. By default, it may be in any. */
  readonly side?: string | undefined;
  /** Set if it was a string among the operands of a function, which the user may have meant as text. */
  readonly isOperand?: boolean;
}

/** A column of an input, or the variable of a lambda. */
export interface ColumnNode {
  readonly kind: "column";
  /** Its name in SQL. */
  readonly id: string;
  /** Its name for the user. */
  readonly name?: string | undefined;
  readonly side?: string | undefined;
}

export interface ValueNode {
  readonly kind: "value";
  readonly value: unknown;
  /** In the user's SQL, a value is checked for uses without an effect. With `lit`, a Date is an instant. */
  readonly source?: "text" | "lit";
  /** Set for a string in a callback, in a place where PySpark would take it as a name. */
  readonly mayBeName?: boolean;
}

export interface ParameterNode {
  readonly kind: "parameter";
  readonly name: string;
}

/** A constant that is part of the SQL. */
export interface LiteralNode {
  readonly kind: "literal";
  readonly sql: string;
}

/** An entry of the table of functions. */
export interface CallNode<Child> {
  readonly kind: "call";
  readonly name: OperationName;
  readonly operands: readonly Child[];
}

/** An entry of the table of functions over a window, which is the last operand. */
export interface WindowNode<Child> {
  readonly kind: "window";
  readonly name: OperationName;
  readonly operands: readonly Child[];
  /** Set if the window has keys, which are its operands: the direction of each, or "" for a key of the partitions. */
  readonly directions?: readonly string[] | undefined;
}

/** SQL that is the same for all types of its operands. */
export interface TemplateNode<Child> {
  readonly kind: "template";
  readonly operands: readonly Child[];
  readonly write: (...operands: string[]) => string;
  readonly traits: readonly Trait[];
  /** Names an operator of two operands whose chains may be grouped in any way. */
  readonly associative?: string;
}

/** Like a template, but `body` may also read variables. `write` receives its SQL after that of the operands. */
export interface LambdaNode<Child> {
  readonly kind: "lambda";
  readonly operands: readonly Child[];
  readonly body: Child;
  /** Returns an expression of the type of each variable, by its name. */
  readonly variables: (...operands: string[]) => Readonly<Record<string, string>>;
  readonly write: (...operands: string[]) => string;
}

export interface UdfNode {
  readonly kind: "udf";
  readonly definition: RegisteredFunction;
  readonly operands: readonly Expression[];
}

/** SQL text, and the expressions between its parts. */
export interface Interpolated<Child> {
  readonly parts: readonly string[];
  readonly operands: readonly Child[];
}

/** SQL that the user wrote. */
export interface TextNode {
  readonly kind: "text";
  readonly isSpark: boolean;
  /** Returns it in DuckDB's syntax. Only an action knows the registered functions, which Spark's SQL may call. */
  readonly read: (isRegistered: (name: string) => boolean) => Interpolated<Expression>;
}

/** SQL that the user wrote, with the footprint that DuckDB's parser has shown. It may have placeholders. */
export interface FragmentNode extends Interpolated<Bound> {
  readonly kind: "fragment";
  readonly footprint: Footprint;
}

export function call<Child>(name: OperationName, ...operands: Child[]): CallNode<Child> {
  return { kind: "call", name, operands };
}

export function template<Child>(
  operands: readonly Child[],
  write: (...operands: string[]) => string,
  traits: readonly Trait[] = [],
): TemplateNode<Child> {
  return { kind: "template", operands, write, traits };
}

export function literal(sql: string): LiteralNode {
  return { kind: "literal", sql };
}

export function stringLiteral(text: string): LiteralNode {
  return literal(quoteString(text));
}

export function interpolate(parts: readonly string[], operands: readonly string[]): string {
  return parts.map((part, index) => part + (operands[index] ?? "")).join("");
}

export function childrenOf(node: Bound): readonly Bound[] {
  if (node.kind === "lambda") return [...node.operands, node.body];
  return "operands" in node ? node.operands : [];
}
