import { once } from "node:events";
import { join } from "node:path";
import { createInterface, type Key } from "node:readline";
import type { REPLEval, REPLServer } from "node:repl";
import { PassThrough } from "node:stream";
import { homeDirectory } from "@volley/storage/host/home-directory.js";
import { Command } from "commander";
import { VolleyContext } from "volley";
import { masterOption } from "../options.js";

export function shellCommand(): Command {
  return new Command("shell")
    .description("start a TypeScript REPL in which vc is a running context, and session a SQL session")
    .addOption(masterOption())
    .action(shell);
}

async function shell(options: { master?: string }): Promise<void> {
  // Loading node:repl also loads node:domain, which changes error handling in the whole process.
  const { start } = await import("node:repl");
  const vc = await VolleyContext.create({ ...options, appName: "volley shell" });
  Object.assign(globalThis, { vc });
  await defineSession(vc);
  const cancel = () => vc.cancelAllJobs("Ctrl-C was pressed");
  process.on("SIGINT", cancel);

  if (process.stdin.isTTY) {
    console.log(
      `vc is a VolleyContext on ${vc.master}, and session is a SqlSession. Try: await vc.range(0, 1000).sum()`,
    );
    console.log("Ctrl-C cancels the running job, and Ctrl-D exits.");
    // The terminal is in raw mode, so Ctrl-C arrives as a key instead of a signal.
    process.stdin.on("keypress", (_text, key?: Key) => key?.ctrl === true && key.name === "c" && cancel());
    const repl = start({ prompt: "volley> ", useGlobal: true, breakEvalOnSigint: true });
    await acceptTypeScript(repl);
    const home = homeDirectory();
    // The REPL itself reports a history file that it cannot open, and continues without it.
    if (home !== undefined) repl.setupHistory(join(home, ".volley_history"), () => {});
    await once(repl, "exit");
  } else {
    const input = new PassThrough();
    const repl = start({ prompt: "", useGlobal: true, input, output: process.stdout, terminal: false });
    await acceptTypeScript(repl);
    await feedLines(repl, input);
  }
  await vc.stop();
  // Like `node`, the shell does not wait for the timers and servers that the user started.
  process.stdout.write("", () => process.exit());
}

/** SQL needs an optional package. Without it, the shell still starts, and using `session` says what to install. */
async function defineSession(vc: VolleyContext): Promise<void> {
  const { SqlSession } = await import("volley/sql");
  const [result] = await Promise.allSettled([SqlSession.create(vc)]);
  const set = (value: unknown) =>
    Object.defineProperty(globalThis, "session", { value, writable: true, configurable: true });
  if (result.status === "fulfilled") return void set(result.value);
  const get = () => {
    throw result.reason;
  };
  Object.defineProperty(globalThis, "session", { get, set, configurable: true });
}

/** Removes the types from each input before Node evaluates it. Types are not checked. */
async function acceptTypeScript(repl: REPLServer): Promise<void> {
  const [{ Recoverable }, { removeTypesOfInput }, { withDynamicImports }] = await Promise.all([
    import("node:repl"),
    import("../remove-types.js"),
    import("../import-statements.js"),
  ]);
  const evaluate = repl.eval;
  const evaluateTypeScript: REPLEval = (input, context, file, done) => {
    const code = removeTypesOfInput(input);
    if (code === undefined) done(new Recoverable(new SyntaxError("Unexpected end of input")), undefined);
    else evaluate.call(repl, withDynamicImports(code), context, file, done);
  };
  Object.assign(repl, { eval: evaluateTypeScript });
}

/** Passes piped input to the REPL one line at a time. Otherwise it would start a line while an earlier one awaits. */
async function feedLines(repl: REPLServer, input: PassThrough): Promise<void> {
  let hasExited = false;
  let onReady = () => {};
  repl.prompt = () => onReady();
  repl.once("exit", () => {
    hasExited = true;
    onReady();
  });
  for await (const line of createInterface({ input: process.stdin })) {
    await new Promise<void>((resolve) => {
      onReady = resolve;
      input.write(`${line}\n`);
    });
    if (hasExited) return;
  }
}
