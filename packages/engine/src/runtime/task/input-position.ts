/** Where a row is in its file. A reader leaves out the columns that no function reads, so the row alone may not identify it. */
export interface InputPosition {
  readonly path: string;
  /** A byte offset in the decompressed text, or the index of a row. Both start at 0. */
  readonly unit: "byte" | "row";
  readonly offset: number;
}

/** Returns the fields of `ErrorDetails` that name the position. */
export function positionDetails({ path, unit, offset }: InputPosition): { inputFile: string; inputPosition: string } {
  return { inputFile: path, inputPosition: `${unit} ${offset}` };
}
