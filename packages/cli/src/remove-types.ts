/**
 * Compiles TypeScript to JavaScript with Sucrase. Node's own type stripping refuses enums and parameter properties, and tsx
 * cannot be a dependency because it needs an install script.
 */

import { parse, tokenizer } from "acorn";
import { transform } from "sucrase";

const USE_TSX = `run "npm install --save-dev tsx" and set "type": "module" in package.json`;

/**
 * Returns JavaScript with an inline source map: CommonJS for a `.cts` file, and otherwise an ES module. Throws a
 * SyntaxError with the file and line if the source is invalid, or has syntax that neither Sucrase nor Node implements.
 */
export function removeTypes(source: string, filePath: string): string {
  const { code, sourceMap } = compile(source, filePath);
  rejectDecorators(code, filePath);
  const map = Buffer.from(JSON.stringify(sourceMap)).toString("base64");
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${map}`;
}

/**
 * Returns the JavaScript for the input of a REPL, or undefined if the input continues on the next line. Input with another
 * syntax error is returned unchanged, so that Node reports it.
 */
export function removeTypesOfInput(input: string): string | undefined {
  try {
    return transform(input, { transforms: ["typescript"], disableESTransforms: true, keepUnusedImports: true }).code;
  } catch (error) {
    const { pos = -1 } = error as { pos?: number };
    return pos >= input.trimEnd().length || hasOpenBracket(input) ? undefined : input;
  }
}

/** Sucrase tries several readings of generics and arrows, and may report an earlier place than the end of the input. */
function hasOpenBracket(input: string): boolean {
  let depth = 0;
  try {
    for (const { type } of tokenizer(input, { ecmaVersion: "latest" }))
      depth += Number(/[([{]$/.test(type.label)) - Number(/^[)\]}]$/.test(type.label));
  } catch (error) {
    return /^Unterminated (?:template|comment)/.test((error as Error).message);
  }
  return depth > 0;
}

function compile(source: string, filePath: string) {
  try {
    return transform(source, {
      transforms: filePath.endsWith(".cts") ? ["typescript", "imports"] : ["typescript"],
      disableESTransforms: true,
      preserveDynamicImport: true,
      filePath,
      sourceMapOptions: { compiledFilename: filePath },
    });
  } catch (error) {
    const { loc, message } = error as Error & { loc?: { line: number; column: number } };
    if (loc === undefined) throw error;
    const reason = message.replace(`Error transforming ${filePath}: `, "").replace(/ \(\d+:\d+\)$/, "");
    throw syntaxError(reason, `${filePath}:${loc.line}:${loc.column}`);
  }
}

/** Sucrase leaves decorators as they are, and Node's own error for them does not say what to do. */
function rejectDecorators(code: string, filePath: string): void {
  // Most files need no second parse. A match may be inside a string or a comment, so the parser decides.
  if (!/(^|\s)@\w/.test(code)) return;
  try {
    parse(code, { ecmaVersion: "latest", sourceType: "module" });
  } catch (error) {
    const { pos, loc } = error as { pos: number; loc: { line: number } };
    if (code[pos] === "@")
      throw syntaxError(`Node cannot run decorators. To have them compiled, ${USE_TSX}.`, `${filePath}:${loc.line}`);
    // Node reports any other syntax error when it loads the code.
  }
}

/** The stack names only the user's file, because the compiler's frames do not help. */
function syntaxError(message: string, at: string): SyntaxError {
  const error = new SyntaxError(message);
  error.stack = `SyntaxError: ${message}\n    at ${at}`;
  return error;
}
