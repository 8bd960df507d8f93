/** `scripts/bundle.mjs` inlines this into each entry, which older versions of Node can parse although they cannot run the bundles. */

/** The `engines` of the package, as `major.minor`. */
declare const __nodeMin: string;

/** Bun and Deno report some version of Node too. They get their own error when a context starts. */
export function checkNode(): void {
  const { node, bun, deno } = process.versions;
  if (bun !== undefined || deno !== undefined || rank(node) >= rank(__nodeMin)) return;
  const error = new Error(`Volley needs Node ${__nodeMin} or later, but this is Node ${node}.`);
  // The loader's frames would only hide the sentence.
  error.stack = `Error: ${error.message}`;
  throw error;
}

/** A numeric `localeCompare` would load ICU's collation, which takes each program 10 ms. */
function rank(version: string): number {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major * 1000 + minor;
}
