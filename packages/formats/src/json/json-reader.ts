/** Reads JSON Lines: one value per line. Blank lines are skipped. */

import {
  containsKind,
  converterTo,
  describeValueAt,
  fieldOf,
  type InputFile,
  isRecord,
  showValue,
  UNKNOWN_TYPE,
} from "volley/extend";
import { invalidRecord, Rejection } from "../read/bad-records.js";
import type { Column, FormatReader, ReadContext } from "../read/format-reader.js";
import { parseRow, type RowBuilder, rowBuilder } from "../read/row-builder.js";
import { TextWindow } from "../read/text-window.js";

/** A string or a number. Matching strings keeps the digits in them from being taken for numbers. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const LONG_INTEGER = /^-?\d{16,}$/;
const BOM_BYTES = 3;
const BIGINT_MARKER = "\u0000bigint";
/** The first line of an array that spans several lines: `[` alone, or followed by the first object. */
const ARRAY_START = /^\s*\[\s*(?:\{(?:.*\}\s*,)?\s*)?$/;
const NOT_JSON_LINES =
  "the file is one JSON array, but jsonFile reads one value per line. " +
  "Read it with wholeTextFiles(path).flatMap(([, text]) => JSON.parse(text))";

export const jsonReader: FormatReader<undefined> = {
  *read(range, context) {
    const build = valueBuilder(range.file, context);
    const needsExactIntegers = context.type !== undefined && containsKind(context.type, "bigint");
    const window = new TextWindow(range);
    try {
      while (window.hasRecord()) {
        const end = window.findLineEnd();
        const next = window.afterLineEnd(end);
        if (next < 0) {
          window.extend();
          continue;
        }
        const start = window.at;
        const line = window.decode(start, end);
        window.at = next;
        if (line.trim() === "") continue;
        const value = parseLine(line, needsExactIntegers);
        // Skipping the bad lines of such a file would silently lose most of its rows.
        if (value instanceof Rejection && window.positionOf(start).offset <= BOM_BYTES && ARRAY_START.test(line))
          throw invalidRecord(window.positionOf(start), NOT_JSON_LINES);
        const row = value instanceof Rejection ? value : build(value);
        if (row instanceof Rejection) context.badRecords.report(window.positionOf(start), row, () => line);
        else yield row;
      }
    } finally {
      window.close();
    }
  },
};

function parseLine(line: string, needsExactIntegers: boolean): unknown {
  try {
    const value: unknown = JSON.parse(line);
    return needsExactIntegers && /\d{16}/.test(line) ? parseWithBigints(line) : value;
  } catch (error) {
    return new Rejection(
      `the line ${showValue(line)} is not valid JSON: ${(error as Error).message}. Each line must be a complete value`,
    );
  }
}

/** `JSON.parse` rounds integers above 2^53, and its reviver cannot see their digits before Node 21. */
function parseWithBigints(line: string): unknown {
  const marked = line.replace(STRING_OR_NUMBER, (token) =>
    LONG_INTEGER.test(token) && !Number.isSafeInteger(Number(token))
      ? JSON.stringify({ [BIGINT_MARKER]: token })
      : token,
  );
  return JSON.parse(marked, (_, value: unknown) =>
    isRecord(value) && BIGINT_MARKER in value ? BigInt(value[BIGINT_MARKER] as string) : value,
  );
}

/** Returns a function that turns a parsed line into a row. */
function valueBuilder(file: InputFile, context: ReadContext): RowBuilder<unknown> {
  const { type, schema } = context;
  const partitionValues = file.partitionValues ?? [];
  if (type?.kind === "struct" && schema === undefined) {
    const stored = type.fields.filter(({ name }) => !partitionValues.some(([key]) => key === name));
    const build = rowBuilder(file, stored.map(propertyColumn), context);
    return (value) => (isRecord(value) ? build(value) : notAnObject(value));
  }
  const convert = converterTo(type ?? UNKNOWN_TYPE, "json");
  const directoryFields = partitionValues.map(([key, text]) => {
    const field = type?.kind === "struct" ? type.fields.find(({ name }) => name === key) : undefined;
    return { key, text, convertText: converterTo(field?.type ?? UNKNOWN_TYPE, "text") };
  });
  return (value) => {
    for (const { key, text, convertText } of directoryFields) {
      if (!isRecord(value)) return notAnObject(value);
      value[key] = convertText(text);
    }
    return schema === undefined ? value : parseRow(schema, convert(value));
  };
}

function propertyColumn({ name }: { readonly name: string }): Column<Record<string, unknown>> {
  return {
    name,
    type: "json",
    reader(type) {
      const convert = converterTo(type, "json");
      return (object) => convert(fieldOf(object, name));
    },
  };
}

function notAnObject(value: unknown): Rejection {
  return new Rejection(`${describeValueAt("", value)}: expected an object`);
}
