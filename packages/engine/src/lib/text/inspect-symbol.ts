/** The key of the method that customizes how Node's `util.inspect` prints an object. */
export const INSPECT: unique symbol = Symbol.for("nodejs.util.inspect.custom") as never;
