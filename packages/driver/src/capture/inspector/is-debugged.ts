import { url } from "node:inspector";

/** Whether a debugger can attach to this process. Volley itself never opens an inspector's port. */
export function isDebugged(): boolean {
  return url() !== undefined;
}
