/**
 * Reads the current row from the frame of a paused stage. The stage's error handlers (see `CodeBlock.handler` in the compiler)
 * have an expression for the row of each site, and keep its variables alive in optimized code. The task may continue, so
 * nothing here may run the user's code or change what it sees.
 */

import type { Debugger, Runtime } from "node:inspector";
import { hideCredentials } from "@volley/engine/lib/text/credentials.js";
import { describeOffset, type InputPosition } from "@volley/engine/runtime/task/input-position.js";
import type { ThreadStack } from "@volley/engine/wire/messages.js";
import type { ThreadSession } from "./thread-session.js";

const HANDLER = /t\.failed\(error, p, \$s, (.*undefined)(?:, (.*))?\);/g;
const POSITION_IN_CHUNK = "p.chunk?.run.inputPosition";
const TEXT_LENGTH_MAX = 200;

export type PausedRow = Pick<ThreadStack, "record" | "inputFile" | "inputPosition">;

/**
 * Returns undefined if the running operator has no single row, as with `mapPartitions`.
 *
 * @param mayDecode whether Volley's decoders and readers are at rest. A row of which the function has got only some columns
 * must be decoded, and V8 counts that as a side effect, because it fills their caches.
 */
export async function pausedRow(
  session: ThreadSession,
  { callFrameId, location: { scriptId } }: Debugger.CallFrame,
  mayDecode: boolean,
): Promise<PausedRow | undefined> {
  const evaluate = async (expression: string, form: "generatePreview" | "returnByValue") => {
    const params = { callFrameId, expression, [form]: true, throwOnSideEffect: !mayDecode, silent: true };
    const reply = await session.call<Debugger.EvaluateOnCallFrameReturnType>("Debugger.evaluateOnCallFrame", params);
    return reply.exceptionDetails === undefined ? reply.result : undefined;
  };
  const { scriptSource } = await session.call<Debugger.GetScriptSourceReturnType>("Debugger.getScriptSource", {
    scriptId,
  });
  // Each handler's expression is undefined for the sites of the others.
  for (const [, rowCode, positionCode = POSITION_IN_CHUNK] of scriptSource.matchAll(HANDLER)) {
    const shortened = `((row) => typeof row === "string" ? row.slice(0, ${TEXT_LENGTH_MAX}) : row)(${rowCode})`;
    const row = await evaluate(shortened, "generatePreview");
    if (row === undefined || row.type === "undefined") continue;
    const position: InputPosition | undefined = (await evaluate(positionCode, "returnByValue"))?.value;
    const located = position && { inputFile: position.path, inputPosition: describeOffset(position) };
    return { record: hideCredentials(describe(row)), ...located };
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
