import { url } from "node:inspector";

const INSPECT_FLAG = /(?:^|\s)--inspect(?:-brk|-wait)?(?:[=\s]|$)/;

/** Whether a debugger can attach to this process. Volley itself never opens an inspector's port. */
export function isInspectorOpen(): boolean {
  return url() !== undefined;
}

/** Whether the process was started for a debugger. A monitoring tool may also open the inspector, in production. */
export function isDebugged(): boolean {
  const { NODE_OPTIONS = "", VSCODE_INSPECTOR_OPTIONS } = process.env;
  const hasFlag = INSPECT_FLAG.test([...process.execArgv, NODE_OPTIONS].join(" "));
  return isInspectorOpen() && (hasFlag || VSCODE_INSPECTOR_OPTIONS !== undefined);
}
