/** What is known about the features in a column: their names and their categories, like Spark's column metadata. */

/** What is known about a feature that holds category indices. */
export interface Categories {
  /** The number of indices, including one that is reserved for invalid values. */
  readonly count: number;
  /** The names of the indices, without the reserved one. */
  readonly labels: readonly string[];
  /** Whether `labels` are the strings that the indices have replaced. */
  readonly areStrings: boolean;
}

/** Consecutive features that come from one column. */
export interface FeatureGroup {
  readonly name: string;
  /** Undefined if no model says how many features the column has, and it has not been measured. */
  readonly size: number | undefined;
  /** Names each element of a vector. A number has the name of the group. */
  readonly nameAt?: ((index: number) => string) | undefined;
  readonly categories?: Categories | undefined;
}

export type Features = readonly FeatureGroup[];

/** The size of a column in a row: that of its vector, or "number". */
export type ColumnSize = number | "number";

/** Spark's name for the index that `handleInvalid: "keep"` reserves. */
export const UNKNOWN_LABEL = "__unknown";

/** Describes a column about which only its name is known. */
export function unknownColumn(name: string): Features {
  return [{ name, size: undefined }];
}

/** Describes a vector whose elements are named by their positions, as in Spark. */
export function numberedFeatures(name: string, size: number): Features {
  return [{ name, size, nameAt: (index) => `${name}_${index}` }];
}

/** Describes a vector with one element for each value of its input, with names such as `home=rent`. */
export function valueFeatures(input: Features, size: number, valueAt: (index: number) => string): Features {
  const name = nameOf(input);
  return [{ name, size, nameAt: (index) => `${name}=${valueAt(index)}` }];
}

/** Describes a number that is computed from `input`, and keeps its name. */
export function singleFeature(input: Features, categories?: Categories): Features {
  return [{ name: nameOf(input), size: 1, categories }];
}

/** Describes a vector whose elements keep their names but get other values. */
export function rescaled(input: Features, size?: number): Features {
  const groups = size === undefined ? input : withSize(input, size);
  return groups.map((group) => ({ ...group, categories: undefined }));
}

/** Completes a description with the size of the whole column, if that decides the size of each group. */
export function withSize(features: Features, size: ColumnSize): Features {
  const [open, second] = features.filter((group) => group.size === undefined);
  if (open === undefined || second !== undefined) return features;
  const rest = features.reduce((sum, group) => sum + (group.size ?? 0), 0);
  const sized = size === "number" ? [{ ...open, size: 1 }] : numberedFeatures(open.name, size - rest);
  return features.flatMap((group) => (group === open ? sized : group));
}

function nameOf(features: Features): string {
  return features.map(({ name }) => name).join("+");
}
