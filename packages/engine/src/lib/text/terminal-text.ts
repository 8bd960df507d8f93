/** Control sequences (CSI), operating system commands (OSC), and any other control character but tab and line feed. */
const TERMINAL_ESCAPE =
  /(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|(?:\x1b\]|\x9d)\P{Cc}{0,2048}(?:\x07|\x1b\\|\x9c)|(?![\t\n])\p{Cc}/gu;

/** Removes the characters with which text from a host, an application or data could control the user's terminal. */
export function stripTerminalEscapes(text: string): string {
  return text.replace(TERMINAL_ESCAPE, "");
}
