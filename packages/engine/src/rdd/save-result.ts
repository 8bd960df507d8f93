/** What a save has written. All three are 0 if it was skipped, as with the mode "ignore". */
export interface SaveResult {
  /** The number of rows. */
  readonly rows: number;
  /** The number of data files, including empty ones. `_SUCCESS` and the log of a table do not count. */
  readonly files: number;
  /** The size of those files as they are stored, which is after compression. */
  readonly bytes: number;
}

export function saveResultOf(files: readonly { readonly rows: number; readonly bytes: number }[]): SaveResult {
  const total = (field: "rows" | "bytes") => files.reduce((sum, file) => sum + file[field], 0);
  return { rows: total("rows"), files: files.length, bytes: total("bytes") };
}
