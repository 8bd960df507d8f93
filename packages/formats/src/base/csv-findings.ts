/** How the columns of CSV files write their values. It is plain data, which a stream stores in its checkpoint. */

/** @internal */
export interface NumberFormat {
  readonly decimal: "." | ",";
  /** The symbol that values may have. It is empty for none, and null for any. */
  readonly currency: string | null;
}

/** A format of numbers, or a `strptime` format. @internal */
export type ValueFormat = NumberFormat | string;

/** What the first files of a read show. @internal */
export interface CsvFindings {
  /** The formats of the columns that are not plain, by name. */
  readonly formats: readonly (readonly [name: string, format: ValueFormat])[];
  /** The plain columns that have had a decimal point, although their separator allows a comma. A stream keeps them plain. */
  readonly withPoints?: readonly string[] | undefined;
  /** The separator of the sampled files. It is undefined if no column needed a sample. */
  readonly sep?: string | undefined;
  /** Whether that separator had to be found. The checkpoints and the durable rows of 0.2.0 have only this. */
  readonly isSepFound?: boolean | undefined;
}

/** @internal */
export const NO_FINDINGS: CsvFindings = { formats: [] };
