/**
 * Keeps V8's optimized code through full collections.
 *
 * Such code is thrown away when a hidden class that it knows is collected, and between two tasks those of tables, writers and batches have no object. V8 means to
 * keep a hidden class while its constructor lives. But a collection that is made in one go asks that when it has marked the roots and nothing else: it keeps those whose
 * constructors lie on the stack. So there they are put. Nothing but time depends on it; see docs/decisions/0017-warm-code.md.
 */

/** The classes of the built program: `scripts/bundle.mjs` writes it. Sources that run as they are have none. */
declare const __bundledClasses: (() => readonly Function[]) | undefined;

// User code in this thread may replace it.
const { apply } = Reflect;

let roots: readonly unknown[] | undefined;

/** Does the work with the classes and their prototypes as its arguments, which it does not look at. */
export function keepingHiddenClasses<T>(work: () => T): T {
  roots ??= [Object, Array, ...(typeof __bundledClasses === "function" ? __bundledClasses() : [])].flatMap((one) => [
    one,
    one.prototype,
  ]);
  return apply(work, undefined, roots) as T;
}
