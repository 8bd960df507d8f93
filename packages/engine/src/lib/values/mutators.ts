/** The names of the methods that change a collection. Every check that looks for such a call uses these. */

/** The methods that can add a member. */
export const ADDERS: ReadonlySet<string> = new Set(
  "push unshift splice set add getOrInsert getOrInsertComputed".split(" "),
);

export const MUTATORS: ReadonlySet<string> = new Set([
  ...ADDERS,
  ..."pop shift sort reverse fill copyWithin delete clear append".split(" "),
]);
