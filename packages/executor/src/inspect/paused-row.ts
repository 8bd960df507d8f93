/**
 * Reads the current row from the frame of a paused stage. The stage's error handlers (see `Scope.handler` in the compiler)
 * have an expression for the row of each site, and keep its variables alive in optimized code. The task may continue, so
 * nothing here may have a side effect in its thread.
 */

import type { Debugger, Runtime } from "node:inspector";
import type { ThreadSession } from "./thread-session.js";

const HANDLER = /t\.failed\(error, p, \$s, (.*undefined)\);/g;
const TEXT_LENGTH_MAX = 200;

/** Returns undefined if the running operator has no single row, as with `mapPartitions`. */
export async function pausedRow(session: ThreadSession, frame: Debugger.CallFrame): Promise<string | undefined> {
  const evaluate = async (expression: string) => {
    const params = {
      callFrameId: frame.callFrameId,
      expression,
      generatePreview: true,
      throwOnSideEffect: true,
      silent: true,
    };
    const reply = await session.call<Debugger.EvaluateOnCallFrameReturnType>("Debugger.evaluateOnCallFrame", params);
    return reply.exceptionDetails === undefined ? reply.result : undefined;
  };
  const { scriptId } = frame.location;
  const { scriptSource } = await session.call<Debugger.GetScriptSourceReturnType>("Debugger.getScriptSource", {
    scriptId,
  });
  // Each handler's expression is undefined for the sites of the others.
  for (const [, code] of scriptSource.matchAll(HANDLER)) {
    const row = await evaluate(`((row) => typeof row === "string" ? row.slice(0, ${TEXT_LENGTH_MAX}) : row)(${code})`);
    if (row !== undefined && row.type !== "undefined") return describe(row);
  }
  return undefined;
}

function describe({ preview, description, value }: Runtime.RemoteObject): string {
  if (preview === undefined || preview.properties.length === 0) return description ?? JSON.stringify(value);
  const isArray = preview.subtype === "array";
  const items = preview.properties.map((property) => {
    const text = property.type === "string" ? JSON.stringify(property.value) : property.value || property.type;
    return isArray ? text : `${property.name}: ${text}`;
  });
  if (preview.overflow) items.push("…");
  return isArray ? `[${items.join(", ")}]` : `{ ${items.join(", ")} }`;
}
