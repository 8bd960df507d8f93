/**
 * Rejects the two-level Parquet lists that DuckDB misreads. If the repeated group of a list has one field and is named
 * "array" or "<list>_tuple", the items are structs, but DuckDB returns the values of that field. See
 * "Backward-compatibility rules" in LogicalTypes.md of apache/parquet-format.
 */

import { VolleyError } from "volley";
import { fileList } from "../base/sql-text.js";
import type { SqlType } from "../types/sql-type.js";
import type { SelectedColumn, StagedFile } from "./file-scan.js";
import { footerRows } from "./footer-answers.js";
import type { KernelConnection } from "./kernel.js";

type Element = [file: string, name: string, children: number, isList: boolean, isRepeated: boolean];

/** Throws FILE_UNSUPPORTED if a selected column has such a list or, if the files use other names, if any column has. */
export async function rejectLegacyLists(
  files: readonly StagedFile[],
  selected: readonly SelectedColumn[],
  connection: KernelConnection,
  mayRename: boolean,
): Promise<void> {
  const hasList = ({ id, children }: SqlType): boolean => id === "LIST" || children.some(({ type }) => hasList(type));
  const names = selected.filter(({ column }) => hasList(column.type)).map(({ column }) => column.name.toLowerCase());
  if (names.length === 0) return;
  const paths = files.map(({ localPath }) => localPath);
  // The elements of each file are in depth-first order.
  const elements = (await footerRows(
    `SELECT file_name, name, coalesce(num_children, 0)::INTEGER, converted_type IS NOT DISTINCT FROM 'LIST',
       repetition_type IS NOT DISTINCT FROM 'REPEATED'
     FROM parquet_schema(${fileList(paths)})`,
    paths,
    connection,
  )) as Element[];
  const ancestors: { readonly element: Element; childrenLeft: number }[] = [];
  for (const [index, element] of elements.entries()) {
    while (ancestors.at(-1)?.childrenLeft === 0) ancestors.pop();
    const [localPath, name, children, , isRepeated] = element;
    const [, listName, , isList] = ancestors.at(-1)?.element ?? [];
    const column = ancestors[1]?.element[1] ?? "";
    const isStruct = isList && isRepeated && children === 1 && !elements[index + 1]?.[4];
    if (
      isStruct &&
      (name === "array" || name === `${listName}_tuple`) &&
      (mayRename || names.includes(column.toLowerCase()))
    ) {
      const { path } = files.find((file) => file.localPath === localPath)!.part.file;
      throw new VolleyError(
        "FILE_UNSUPPORTED",
        `cannot read ${path}: column "${column}" has a list of structs in Parquet's old two-level form. Pass a zod schema to read it`,
        { details: { path } },
      );
    }
    if (ancestors.length > 0) ancestors.at(-1)!.childrenLeft--;
    ancestors.push({ element, childrenLeft: children });
  }
}
