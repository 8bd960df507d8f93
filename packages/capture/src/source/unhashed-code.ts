/**
 * `memoize` and `durable` store a hash of each factory's text, so that text is a stored format: a change to the code that
 * Volley generates would look like a change to the user's function. Code that is added to a factory is therefore marked,
 * and the hash leaves it out. It must not affect the function's results.
 */

const START = "/*$volley<*/";
const END = "/*$volley>*/";
const MARKED = /\/\*\$volley<\*\/.*?\/\*\$volley>\*\//g;

/** Marks generated code, which must have no line break. */
export function unhashed(code: string): string {
  return START + code + END;
}

/** Returns the text of a factory without its marked code. */
export function hashedPart(factory: string): string {
  return factory.replace(MARKED, "");
}
