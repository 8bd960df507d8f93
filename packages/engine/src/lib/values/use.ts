/** The parts of a value that some code reads. `analysis/uses.ts` finds them. */
export type Use =
  | { readonly kind: "unused" }
  /** The value is only tested for being truthy, null or undefined. */
  | { readonly kind: "tested" }
  /** Only these properties are read. With `isDeferred`, that may happen after the call has returned. */
  | { readonly kind: "object"; readonly fields: Readonly<Record<string, Use>>; readonly isDeferred?: boolean }
  /** Only the leading elements are read. With `isPair`, the length must also be exactly two. */
  | {
      readonly kind: "array";
      readonly elements: readonly Use[];
      readonly isPair?: boolean;
      readonly isDeferred?: boolean;
    }
  /**
   * The length and arbitrary elements are read, and no reference to the value outlives the call. With
   * `assumesPurity`, that holds only if the functions have no side effects and the built-in methods are unmodified.
   * `item` is the use of the elements.
   */
  | { readonly kind: "vector"; readonly assumesPurity: boolean; readonly item: Use; readonly isDeferred?: boolean }
  /** Anything may happen to the value. */
  | { readonly kind: "escapes" };
