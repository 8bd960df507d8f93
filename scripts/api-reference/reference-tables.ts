/** Turns the doc comments of one entry point into Markdown tables. */

import type { ApiItem } from "./model.ts";

/** The tables of one entry point, such as `volley/sql`. Asking for an export that it lacks is an error. */
export class ReferenceTables {
  readonly items: readonly ApiItem[];

  constructor(items: readonly ApiItem[], module: string) {
    this.items = items.filter((item) => item.module === module);
  }

  /** Lists the members of a class as `variable.member`. */
  methods(owner: string, variable: string): string {
    const rows = this.membersOf(owner).map((item) =>
      row(`${item.isStatic ? owner : variable}.${memberName(item)}`, item),
    );
    return table("Method", rows);
  }

  /** Lists exported functions. */
  functions(names: readonly string[]): string {
    const rows = names.map((name) => row(name, this.exportOf(name)));
    return table("Function", rows);
  }

  /** Lists the members of some interfaces, without those that have the same description in one of `listedAbove`. */
  members(heading: string, owners: readonly string[], listedAbove: readonly string[] = []): string {
    const rowsOf = (names: readonly string[]) =>
      names.flatMap((name) => this.membersOf(name)).map((item) => row(memberName(item), item));
    const known = new Set(rowsOf(listedAbove));
    const rows = [...new Set(rowsOf(owners))].filter((text) => !known.has(text));
    return table(heading, rows);
  }

  options(owner: string, ...listedAbove: string[]): string {
    return this.members("Option", [owner], listedAbove);
  }

  /** Returns the description of an export, on one line. */
  summary(name: string): string {
    return oneLine(this.exportOf(name).summary);
  }

  private exportOf(name: string): ApiItem {
    const item = this.items.find((each) => each.name === name);
    if (item === undefined) throw new Error(`${name} is not exported; update scripts/api-reference/reference-pages.ts`);
    return item;
  }

  private membersOf(owner: string): ApiItem[] {
    const prefix = `${this.exportOf(owner).name}.`;
    // Members such as `columnTypes` and `rowType` exist only for the compiler.
    const isHidden = ({ name, kind }: ApiItem) =>
      kind === "constructor" || /\[|\.((column|stage)Types|(row|value)Type)$/.test(name);
    return this.items.filter((item) => item.name.startsWith(prefix) && !isHidden(item));
  }
}

function memberName({ name }: ApiItem): string {
  return name.slice(name.indexOf(".") + 1);
}

function row(name: string, { summary, choices }: ApiItem): string {
  const quoted = choices.map((choice) => `"${choice}"`);
  const values = quoted.every((choice) => summary.includes(choice)) ? "" : ` Accepted strings: ${quoted.join(", ")}.`;
  return `| \`${name}\` | ${(oneLine(summary) + values).replaceAll("|", "\\|")} |`;
}

function table(heading: string, rows: readonly string[]): string {
  return rows.length === 0 ? "" : [`| ${heading} | Description |`, "| --- | --- |", ...rows].join("\n");
}

/** Paragraphs, and the descriptions of overloads, stay apart. */
function oneLine(text: string): string {
  return text.trim().replaceAll("\n\n", "<br>").replaceAll(/\s+/g, " ");
}
