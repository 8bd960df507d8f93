/**
 * The query of a DataFrame in one action, as a tree of plain data. Its sources are open and its expressions are bound, but
 * no SQL has been written. The rules in this directory read its nodes and their footprints, and print.ts prints it last.
 */

import type { ValueType } from "volley/schema";
import { combineFootprints, type Footprint, footprintOf, NO_FOOTPRINT, withTraits } from "../expression/footprint.js";
import type { Bound } from "../expression/node.js";
import type { TableColumn } from "../types/sql-type.js";

export interface FrameColumn {
  /** Its name for the user. After a join, another column may have it too. */
  readonly name: string;
  /** Its name in SQL, which no other column of the frame has. Usually it is `name`. */
  readonly id: string;
  /** The name that `alias` has given to its DataFrame. */
  readonly qualifier?: string | undefined;
  /** The qualifiers that `df.col` writes, of the DataFrames through which it has passed unchanged. See origins.ts. */
  readonly origins?: readonly string[] | undefined;
  /** Set for one side's key after a join on named keys. Only its qualified name finds it, and results leave it out. */
  readonly isHidden?: boolean | undefined;
  /** Set if the user has written its position, in `select`, `toDF` or SQL. The keys of objects have no such order. */
  readonly isPlaced?: boolean | undefined;
  /** The type that a zod schema gave it. */
  readonly declared?: ValueType | undefined;
}

/** A column of a result, and the expression that computes it. */
export interface Item extends Omit<FrameColumn, "id"> {
  readonly value: Bound;
}

interface Base {
  readonly columns: readonly FrameColumn[];
  /** Returns the same rows with the columns that `select` or `drop` has left out, which a filter or a sort may still use. */
  readonly wider?: (() => Frame) | undefined;
}

export interface ScanFrame extends Base {
  readonly kind: "scan";
  /** The id that the analyzer has given to the table. */
  readonly table: number;
  readonly stored: readonly TableColumn[];
}

/** Keeps the rows that pass all conditions, and computes a value for each column. */
export interface SelectFrame extends Base {
  readonly kind: "select";
  readonly input: Frame;
  readonly values: readonly Bound[];
  readonly conditions: readonly Bound[];
}

export interface AggregateFrame extends Base {
  readonly kind: "aggregate";
  readonly input: Frame;
  readonly keys: readonly Bound[];
  readonly grouping: "" | "ROLLUP" | "CUBE";
  readonly values: readonly Bound[];
}

/** Keeps the first row for each combination of the columns with the ids `keys`. It has the columns of its input. */
export interface DistinctFrame extends Base {
  readonly kind: "distinct";
  readonly input: Frame;
  readonly keys: readonly string[];
  /** Whether a stream forgets a key once its watermark has passed it. */
  readonly isWithinWatermark?: boolean;
}

/** Declares the column with the id `time` as the event time of a stream. It has the rows and the columns of its input. */
export interface WatermarkFrame extends Base {
  readonly kind: "watermark";
  readonly input: Frame;
  readonly time: string;
}

/** Its expressions read the sides "left" and "right". */
export interface JoinFrame extends Base {
  readonly kind: "join";
  readonly left: Frame;
  readonly right: Frame;
  readonly how: "inner" | "left" | "right" | "full" | "semi" | "anti";
  readonly conditions: readonly Bound[];
  readonly values: readonly Bound[];
}

export interface SetFrame extends Base {
  readonly kind: "set";
  readonly left: Frame;
  readonly right: Frame;
  readonly operator: "UNION ALL" | "UNION ALL BY NAME" | `${"INTERSECT" | "EXCEPT"}${"" | " ALL"}`;
}

/** Each key includes its direction. */
export interface SortFrame extends Base {
  readonly kind: "sort";
  readonly input: Frame;
  readonly keys: readonly Bound[];
}

export interface LimitFrame extends Base {
  readonly kind: "limit";
  readonly input: Frame;
  readonly clause: "LIMIT" | "OFFSET";
  readonly count: number;
}

/** Its input is computed once for all of its uses, as a common table named `name`. */
export interface SharedFrame extends Base {
  readonly kind: "shared";
  readonly input: Frame;
  readonly name: string;
}

/** A query in SQL, which reads its inputs by their names. It may have placeholders. */
export interface TextFrame extends Base {
  readonly kind: "text";
  readonly inputs: readonly NamedFrame[];
  readonly sql: string;
  readonly footprint: Footprint;
}

export interface NamedFrame {
  readonly name: string;
  readonly frame: Frame;
}

export type Frame =
  | ScanFrame
  | SelectFrame
  | AggregateFrame
  | DistinctFrame
  | WatermarkFrame
  | JoinFrame
  | SetFrame
  | SortFrame
  | LimitFrame
  | SharedFrame
  | TextFrame;

export function inputsOf(frame: Frame): readonly Frame[] {
  if (frame.kind === "text") return frame.inputs.map((input) => input.frame);
  if ("left" in frame) return [frame.left, frame.right];
  return "input" in frame ? [frame.input] : [];
}

/** Returns a frame and all that are below it, each once and after its inputs. */
export function framesIn(root: Frame): Frame[] {
  const entered = new Set<Frame>();
  const finished = new Set<Frame>();
  const stack = [root];
  for (let frame = stack.at(-1); frame !== undefined; frame = stack.at(-1)) {
    if (entered.has(frame)) {
      finished.add(frame);
      stack.pop();
    } else {
      entered.add(frame);
      stack.push(...inputsOf(frame).filter((input) => !entered.has(input)));
    }
  }
  return [...finished];
}

/** Returns the footprint of one node and of its expressions, without that of its inputs. */
export function ownFootprint(frame: Frame): Footprint {
  const of = (...nodes: readonly Bound[]) => nodes.map(footprintOf);
  switch (frame.kind) {
    case "scan":
      return frame.stored.some(({ collatedType }) => collatedType)
        ? withTraits(["collation"], "COLLATE")
        : NO_FOOTPRINT;
    case "shared":
    case "watermark":
      return NO_FOOTPRINT;
    case "select":
      return combineFootprints(of(...frame.values, ...frame.conditions));
    case "aggregate":
      return combineFootprints([withTraits(["aggregate"], "groupBy"), ...of(...frame.keys, ...frame.values)]);
    case "distinct": {
      const chooses = frame.keys.length < frame.columns.length;
      return withTraits(chooses ? ["distinct", "ordered", "unstable"] : ["distinct"], "dropDuplicates");
    }
    case "join":
      return combineFootprints([withTraits(["join"], "join"), ...of(...frame.values, ...frame.conditions)]);
    case "set":
      return withTraits(["set"], frame.operator);
    case "sort":
      return combineFootprints([withTraits(["sort"], "orderBy"), ...of(...frame.keys)]);
    case "limit":
      return withTraits(["limit", "unstable"], frame.clause.toLowerCase());
    case "text":
      return frame.footprint;
  }
}

/** Returns the footprint of a whole tree. */
export function wholeFootprint(root: Frame): Footprint {
  return combineFootprints(framesIn(root).map(ownFootprint));
}
