import { readFileSync } from "node:fs";
import { isProgramFile } from "@volley/capture/inspector/source-position.js";
import { isFilePath } from "@volley/engine/lib/call-sites/call-site.js";

/** Longer lines are truncated, because minified code would fill the terminal. */
const LINE_WIDTH_MAX = 120;
/** Larger files are unlikely to be source code worth quoting. */
const FILE_BYTES_MAX = 16 << 20;
/** The password and the query of a URL, and the string literals of properties that hold credentials. */
const SECRETS = new RegExp(
  [
    /(?<=:\/\/[^\s/:@"'`]*:)[^\s"'`]+(?=@)/,
    /(?<=:\/\/[^\s?"'`]+\?)\w[\w-]*=[^\s"'`]+/,
    /(?<=\b(?:password|secret|secretAccessKey|sessionToken)["']?\s*[:=]\s*["'`])[^"'`]+/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gi",
);

/**
 * Returns three lines of a file around a location, with the middle line marked. Returns no lines if the file cannot be
 * read, or is not part of the program that this process has loaded.
 */
export function codeFrame(file: string, line: number, column: number): readonly string[] {
  const lines = linesOf(file);
  const middle = lines?.[line - 1];
  if (lines === undefined || middle === undefined || middle.length > 10 * LINE_WIDTH_MAX) return [];
  const from = Math.max(1, line - 1);
  const width = String(line + 1).length;
  const frame: string[] = [];
  for (let number = from; number <= Math.min(line + 1, lines.length); number++) {
    const text = maskSecrets(lines[number - 1]!.slice(0, 10 * LINE_WIDTH_MAX))
      .replaceAll("\t", "  ")
      .slice(0, LINE_WIDTH_MAX)
      .trimEnd();
    frame.push(`${number === line ? ">" : " "} ${String(number).padStart(width)} | ${text}`.trimEnd());
  }
  if (column > 0 && column <= LINE_WIDTH_MAX) {
    const indent = middle.slice(0, column - 1).replaceAll("\t", "  ").length;
    frame.splice(line - from + 1, 0, `${" ".repeat(width + 2)} | ${" ".repeat(indent)}^`);
  }
  return frame;
}

/** Replaces each character of a secret with `*`, which keeps the columns of the line. */
export function maskSecrets(line: string): string {
  return line.replace(SECRETS, (secret) => "*".repeat(secret.length));
}

function linesOf(file: string): readonly string[] | undefined {
  if (!isFilePath(file) || !isProgramFile(file)) return undefined;
  try {
    const text = readFileSync(file, "utf8");
    return text.length > FILE_BYTES_MAX ? undefined : text.split("\n").map((line) => line.replace(/\r$/, ""));
  } catch {
    // The file was deleted or is unreadable, so the report has no code frame.
    return undefined;
  }
}
