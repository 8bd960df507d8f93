/** The entry point of the `volley` command. */

import { inspect } from "node:util";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { CommanderError } from "commander";
import { createProgram } from "./program.js";

const EXIT_FAILURE = 1;
const EXIT_USAGE = 2;
/** Errors name the line that called Volley. For a subcommand that is the command's own file, which helps nobody. */
const OWN_CALL_SITE = /\n {2}at .*[\\/]bin[\\/]volley\.js:\d+:\d+/;

/** Runs a subcommand. A failure exits with 1 and its error code on stderr, and wrong usage exits with 2. */
export async function main(args: readonly string[]): Promise<void> {
  try {
    await createProgram().parseAsync(args, { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) {
      // Commander has already printed the message, or the help text that was asked for.
      process.exitCode = error.exitCode === 0 ? 0 : EXIT_USAGE;
      return;
    }
    // The failed subcommand may have left a server or a timer behind.
    process.stderr.write(`volley: ${describeFailure(error)}\n`, () => process.exit(EXIT_FAILURE));
  }
}

function describeFailure(error: unknown): string {
  // A task failure prints its record and its source lines, which its message lacks.
  if (VolleyError.is(error) && error.details.partition !== undefined && inspect.custom in error)
    return inspect(error)
      .replace(/^VolleyError \[(\w+)\]/, "$1")
      .replace(OWN_CALL_SITE, "");
  if (VolleyError.is(error)) return `${error.code}: ${error.message.replace(OWN_CALL_SITE, "")}`;
  return `INTERNAL: ${error instanceof Error ? error.stack : String(error)}`;
}
