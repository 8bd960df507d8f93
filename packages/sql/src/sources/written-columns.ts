/** Gives a query the file's own text of the columns that it uses as text, although they have been inferred as numbers or dates. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { showValue, withoutSecrets } from "volley/internal";
import type { SelectedColumn } from "../task/file-scan.js";
import type { TableColumn } from "../types/sql-type.js";
import type { Listing } from "./file-table.js";
import { TEXT } from "./infer-text.js";

const USED_AS_TEXT = "the query also uses it as text, and so gets the file's own. Convert it before you compare it";

/** Adds the keys of such columns, and makes those with one of `textKeys` text. `source` identifies the files. */
export function withWrittenColumns(listing: Listing, source: string, textKeys: ReadonlySet<string>): Listing {
  const { description } = listing;
  const { layout } = description;
  if (layout.format !== "csv" || !listing.columns.some(({ written }) => written?.format !== undefined)) return listing;
  const isText = (name: string) => textKeys.has(`${source}\0${name}`);
  const marked = (column: TableColumn): TableColumn => {
    const { name, written } = column;
    if (written?.format === undefined) return column;
    if (isText(name)) return { name, type: TEXT, written: { doubt: USED_AS_TEXT, inferredType: column.type } };
    return { ...column, written: { ...written, key: `${source}\0${name}` } };
  };
  const findings = { ...layout.findings, formats: layout.findings.formats.filter(([name]) => !isText(name)) };
  return {
    ...listing,
    columns: listing.columns.map(marked),
    description: { ...description, layout: { ...layout, findings }, columns: description.columns.map(marked) },
  };
}

/** @throws INVALID_DATA if a scan reads the values of a column that has two readings */
export function refuseTwoReadings(selected: readonly SelectedColumn[], firstFile: InputFile | undefined): void {
  for (const { column, isUnused } of selected) {
    if (isUnused === true || column.written?.twoReadings === undefined) continue;
    const path = withoutSecrets(firstFile?.path ?? "");
    const message = `${path}, column ${showValue(column.name)}: ${column.written.twoReadings}`;
    throw new VolleyError("INVALID_DATA", `${message}. To get the file's text, declare it as varchar in a schema`, {
      details: { path },
    });
  }
}
