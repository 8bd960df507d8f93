/**
 * `df.col("a")` is the name `a` with a generated qualifier that stands for `df`. The columns of `df` get that qualifier as
 * an origin, and keep it for as long as they pass through later steps unchanged.
 */

import { GENERATED_PREFIX } from "../base/sql-text.js";
import type { Frame } from "./node.js";

const QUALIFIER = new RegExp(`^${GENERATED_PREFIX}frame\\d+_\\.`);

let count = 0;

export function newOrigin(): string {
  return `${GENERATED_PREFIX}frame${++count}_`;
}

/** Returns a name as the user wrote it. */
export function withoutOrigin(name: string): string {
  return name.replace(QUALIFIER, "");
}

/** Gives the first `count` columns an origin. The others are those that the DataFrame has left out. */
export function withOrigin(frame: Frame, origin: string, count = frame.columns.length): Frame {
  const { wider } = frame;
  return {
    ...frame,
    columns: frame.columns.map((column, index) =>
      index < count && !column.isHidden ? { ...column, origins: [...(column.origins ?? []), origin] } : column,
    ),
    wider: wider && (() => withOrigin(wider(), origin, count)),
  };
}

/** If one side of a join is `df` and the other is derived from it, `df.col` means the first. This is the other. */
export function forgetOrigin(frame: Frame, origin: string | undefined): Frame {
  if (origin === undefined) return frame;
  const columns = frame.columns.map((column) => ({
    ...column,
    origins: column.origins?.filter((each) => each !== origin),
  }));
  return { ...frame, columns };
}
