/** Formats the output of `RDD.show` and `DataFrame.show`. */

const MAX_CELL_WIDTH = 40;

/** Shows the first `n` of the rows, and says if there are more. `rows` hold text, or null for NULL. */
export function formatTable(
  names: readonly string[],
  rows: readonly (readonly (string | null)[])[],
  n: number,
): string {
  const lines = [names, ...rows.slice(0, n)].map((cells) => cells.map(formatCell));
  const widths = names.map((_, column) =>
    lines.reduce((width, cells) => Math.max(width, cells[column]?.length ?? 0), 0),
  );
  const rule = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+`;
  const [header, ...body] = lines.map(
    (cells) =>
      `| ${cells.map((cell, column) => cell.join("") + " ".repeat((widths[column] ?? 0) - cell.length)).join(" | ")} |`,
  );
  const note = rows.length > n ? [`only showing the first ${n} ${n === 1 ? "row" : "rows"}`] : [];
  return [rule, header, rule, ...body, rule, ...note].join("\n");
}

/** Returns the code points of a cell. Control characters are escaped, so that data cannot move the cursor. */
function formatCell(text: string | null): string[] {
  const escaped = (text ?? "NULL").replace(/\p{Cc}/gu, (character) =>
    character === "\n" ? "\\n" : `\\x${character.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
  const characters = [...escaped];
  return characters.length > MAX_CELL_WIDTH ? [...characters.slice(0, MAX_CELL_WIDTH - 1), "…"] : characters;
}
