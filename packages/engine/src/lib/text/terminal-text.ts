/** Control sequences (CSI), operating system commands (OSC), and any other control character but tab and line feed. */
const TERMINAL_ESCAPE =
  /(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|(?:\x1b\]|\x9d)\P{Cc}{0,2048}(?:\x07|\x1b\\|\x9c)|(?![\t\n])\p{Cc}/gu;

/** The bidirectional embeddings, overrides and isolates, which change the order in which the rest of a line is shown. */
const REORDERING = /[\u202a-\u202e\u2066-\u2069]/g;

/** Removes the characters with which text from a host, an application or data could control the user's terminal. */
export function stripTerminalEscapes(text: string): string {
  return text.replace(TERMINAL_ESCAPE, "").replace(REORDERING, escapeCharacter);
}

/** Writes the control characters of a name or a value as escapes, so that data cannot move the cursor or reverse a line. */
export function escapeControls(text: string): string {
  return text.replace(/\p{Cc}/gu, escapeCharacter).replace(REORDERING, escapeCharacter);
}

function escapeCharacter(character: string): string {
  if (character === "\n") return "\\n";
  const hex = character.charCodeAt(0).toString(16);
  return hex.length > 2 ? `\\u${hex}` : `\\x${hex.padStart(2, "0")}`;
}
