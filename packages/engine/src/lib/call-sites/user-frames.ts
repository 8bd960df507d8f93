import { isOwnFile, locationOfFrame } from "./call-site.js";

/** Returns the stack frames in user code. Volley's own frames do not help the user locate a mistake. */
export function userFrames(stack: string): string[] {
  return stack.split("\n").filter((line) => {
    const location = /^\s+at /.test(line) ? locationOfFrame(line) : undefined;
    return location !== undefined && !isOwnFile(location.file) && !location.file.startsWith("node:");
  });
}
