import { once } from "node:events";
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { WebSocket } from "undici";
import { vi } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import type { RunningCommand } from "../../kit/volley-command.ts";
import { temporaryDirectory } from "../../rdd/calls/counting-server.ts";

export function project(files: Record<string, string>): string {
  const cwd = realpathSync(temporaryDirectory());
  for (const [name, text] of Object.entries({ "package.json": '{ "type": "module" }', ...files })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  mkdirSync(join(cwd, "node_modules"), { recursive: true });
  symlinkSync(join(ROOT, "packages/volley"), join(cwd, "node_modules/volley"));
  return cwd;
}

interface Pause {
  readonly isDriver: boolean;
  readonly sourceMapURL: string;
  readonly location: { readonly lineNumber: number; readonly columnNumber: number };
  evaluate(expression: string): Promise<unknown>;
}

/** Debugs all threads of a command until its script ends. A paused thread resumes when `onPause` has resolved. */
export async function debug(
  run: RunningCommand,
  breakpoint: object | undefined,
  onPause: (pause: Pause) => Promise<void>,
): Promise<void> {
  const address = await vi.waitUntil(() => /ws:\/\/127\.0\.0\.1\S+/.exec(run.output.stderr)?.[0], 30_000);
  const socket = new WebSocket(address);
  await once(socket, "open");
  let lastId = 0;
  const idToResolve = new Map<number, (value: unknown) => void>();
  const scriptToMap = new Map<string, string>();
  const send = (method: string, params: object = {}, sessionId?: string): number => {
    const id = ++lastId;
    const message = JSON.stringify({ id, method, params });
    if (sessionId === undefined) socket.send(message);
    else send("NodeWorker.sendMessageToWorker", { sessionId, message });
    return id;
  };
  const attach = (sessionId?: string) => {
    send("Debugger.enable", {}, sessionId);
    if (breakpoint !== undefined) send("Debugger.setBreakpointByUrl", breakpoint, sessionId);
    send("Runtime.runIfWaitingForDebugger", {}, sessionId);
  };
  const receive = (text: string, sessionId?: string): void => {
    const { id, method, params, result } = JSON.parse(text);
    idToResolve.get(id)?.(result?.result?.value);
    if (method === "NodeWorker.attachedToWorker") {
      // On Node 26, tsx compiles in a thread of esbuild, which inherits `--inspect-brk` and would stop at its first line.
      if (params.workerInfo.url.includes("/node_modules/esbuild/"))
        send("Runtime.runIfWaitingForDebugger", {}, params.sessionId);
      else attach(params.sessionId);
    }
    if (method === "NodeWorker.receivedMessageFromWorker") receive(params.message, params.sessionId);
    if (method === "Debugger.scriptParsed") scriptToMap.set(`${sessionId} ${params.scriptId}`, params.sourceMapURL);
    if (method !== "Debugger.paused") return;
    const [{ callFrameId, location }] = params.callFrames;
    const evaluate = (expression: string) =>
      new Promise((resolve) =>
        idToResolve.set(send("Debugger.evaluateOnCallFrame", { callFrameId, expression }, sessionId), resolve),
      );
    const sourceMapURL = scriptToMap.get(`${sessionId} ${location.scriptId}`) ?? "";
    const pause = { isDriver: sessionId === undefined, sourceMapURL, location, evaluate };
    void onPause(pause).then(() => send("Debugger.resume", {}, sessionId));
  };
  socket.addEventListener("message", ({ data }) => receive(String(data)));
  send("NodeWorker.enable", { waitForDebuggerOnStart: true });
  attach();
  await vi.waitUntil(() => run.output.stderr.includes("Waiting for the debugger to disconnect"), 80_000);
  socket.close();
}
