/** Formats the output of `RDD.show` and `DataFrame.show`. */

import { escapeControls } from "../../lib/text/terminal-text.js";

const MAX_CELL_WIDTH = 40;

/** Shows the first `n` of the rows, and says if there are more. `rows` hold text, or null for NULL. */
export async function formatTable(
  names: readonly string[],
  rows: readonly (readonly (string | null)[])[],
  n: number,
  truncate = true,
): Promise<string> {
  // It compiles a pattern of all emoji when it is imported. In a terminal, a Japanese character takes two columns.
  const { default: stringWidth } = await import("string-width");
  const lines = [names, ...rows.slice(0, n)].map((cells) =>
    cells.map((cell) => formatCell(cell, truncate)).map((text) => ({ text, width: stringWidth(text) })),
  );
  const widths = names.map((_, column) =>
    lines.reduce((width, cells) => Math.max(width, cells[column]?.width ?? 0), 0),
  );
  const rule = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+`;
  const [header, ...body] = lines.map(
    (cells) =>
      `| ${cells.map(({ text, width }, column) => text + " ".repeat((widths[column] ?? 0) - width)).join(" | ")} |`,
  );
  const note = rows.length > n ? [`only showing the first ${n} ${n === 1 ? "row" : "rows"}`] : [];
  return [rule, header, rule, ...body, rule, ...note].join("\n");
}

function formatCell(value: string | null, truncate: boolean): string {
  const characters = [...escapeControls(value ?? "NULL")];
  const isCut = truncate && characters.length > MAX_CELL_WIDTH;
  return (isCut ? [...characters.slice(0, MAX_CELL_WIDTH - 1), "…"] : characters).join("");
}
