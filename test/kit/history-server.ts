import { onTestFinished } from "vitest";
import { startVolley } from "./volley-command.ts";

/** Runs `volley history` on a free port until the test ends, and resolves with its sign-in link. */
export async function startHistory(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const command = startVolley(["history", ...args, "--port", "0"], { env: { ...process.env, ...env } });
  onTestFinished(async () => {
    command.child.kill();
    await command.ended;
  });
  return (await command.printed(/Open (\S+)\n/))[1]!;
}

/** Uses a sign-in link, and returns a function that requests a path relative to it. */
export async function signIn(link: string): Promise<(path: string) => Promise<Response>> {
  const cookie = (await fetch(link)).headers.get("set-cookie")!.split(";")[0]!;
  return (path) => fetch(new URL(path, link), { headers: { cookie } });
}
