/**
 * Turns JSON lines into rows. Parsing a whole line defines the result. With the optimization `inlineDecoding`, the SIMD kernel
 * first validates the line, and generated code builds only what the schema or the job reads. Any line that either of them
 * refuses is parsed, so the bad records and their reasons are the same in every job.
 */

import type { InputFile, UsedParts } from "volley/extend";
import { describeValueAt, type JsonPlan, JsonTape, showValue } from "volley/internal";
import {
  converterTo,
  fieldOf,
  isRecord,
  nestedChecks,
  parseJson,
  simpleChecks,
  typeOfPart,
  UNKNOWN_TYPE,
} from "volley/schema";
import { isChanged, isRounded, mayHaveLongNumber } from "../base/long-numbers.js";
import { Rejection } from "../read/bad-records.js";
import { checkReplacedValue, isDirectoryColumn } from "../read/directory-columns.js";
import type { Column, ReadContext } from "../read/format-reader.js";
import { parseRow, rowBuilder } from "../read/row-builder.js";
import type { TextWindow } from "../read/text-window.js";
import { checkedBuilder, type DirectoryReader, SUSPECT } from "./checked-builder.js";
import { withExactNumbers } from "./exact-numbers.js";
import { planOfExample, planOfParts, planOfSchema, WHOLE } from "./json-plans.js";
import { type TapeBuilder, valueBuilder } from "./value-builder.js";

export const NO_ROW = Symbol("no row");

/** Returns the row of a parsed line, or a `Rejection`. If the value is only a part of the line, `parseWhole` returns all of it. */
type RowOfValue = (value: unknown, parseWhole?: () => unknown) => unknown;

export class JsonRows {
  readonly #window: TextWindow;
  readonly #context: ReadContext;
  readonly #hintOf: (line: string) => string;
  readonly #keyToDirectory: ReadonlyMap<string, DirectoryReader>;
  readonly #rowOfValue: RowOfValue;
  /** Tells the numbers that must not simply be rounded. It is undefined if the schema accepts a number only as the nearest one. */
  readonly #isInexact: ((number: string) => boolean) | undefined;
  #tape: JsonTape | undefined;
  /** Returns a row, a `Rejection` or `SUSPECT`. */
  #build: TapeBuilder = () => SUSPECT;
  /** Whether the rows are needed whole, and the plan will follow the first line. */
  #awaitsExample = false;

  /** `hintOf` returns advice for a line that is rejected. */
  constructor(file: InputFile, window: TextWindow, context: ReadContext, hintOf: (line: string) => string) {
    const { type, schema } = context;
    this.#window = window;
    this.#context = context;
    this.#hintOf = hintOf;
    this.#keyToDirectory = directoryReaders(file, context);
    this.#rowOfValue = rowOfValue(file, context, this.#keyToDirectory);
    const isSimple = type !== undefined && (schema === undefined || simpleChecks(schema) !== undefined);
    if (!isSimple) this.#isInexact = type === undefined ? isChanged : isRounded;
    if (context.isInlined === true && window.isUtf8) this.#chooseBuilder();
  }

  /** Reads the window's next line. Returns NO_ROW for a blank line, for a bad record, and if the window first had to read more. */
  next(): unknown {
    const window = this.#window;
    const tape = this.#tape;
    const slot = tape === undefined ? -1 : tape.findLine(window.bytes, window.at);
    if (slot < 0 || (tape!.hasLongNumber && this.#needsExactNumbers(tape!.lineEnd))) return this.#parseNext();
    const row = this.#build(tape!, slot);
    if (row === SUSPECT) return this.#parseNext();
    if (row instanceof Rejection) return this.#parseNext(row);
    window.at = tape!.lineEnd;
    return row;
  }

  /** A line is not parsed if its `rejection` is known, because the schema would call the user's functions again. */
  #parseNext(rejection?: Rejection): unknown {
    const window = this.#window;
    const { badRecords } = this.#context;
    const start = window.at;
    const end = window.findLineEnd();
    const next = window.afterLineEnd(end);
    if (next < 0) {
      window.extend();
      return NO_ROW;
    }
    const needsExactNumbers = this.#needsExactNumbers(end);
    window.at = next;
    const damage = badRecords.isComplete ? window.encodingProblem(start, end) : undefined;
    const line = damage === undefined ? window.decode(start, end) : window.excerpt(start, end);
    if (line.trim() === "") return NO_ROW;
    const value = rejection ?? damage ?? (needsExactNumbers ? parseExactly(line, this.#context) : parseLine(line));
    if (this.#awaitsExample && !(value instanceof Rejection)) this.#buildValues(planOfExample(value));
    const row = value instanceof Rejection ? value : this.#rowOfValue(value);
    if (!(row instanceof Rejection)) return row;
    // The offset of a bad record is that of its text, which includes the spaces.
    const position = badRecords.areSkipped ? window.positionOf(start) : window.positionAfterSpaces(start);
    const hint = () => this.#hintOf(line);
    badRecords.report(position, row, () => line, hint);
    return NO_ROW;
  }

  #needsExactNumbers(end: number): boolean {
    const { bytes, at } = this.#window;
    return this.#isInexact !== undefined && mayHaveLongNumber(bytes, this.#isInexact, at, end);
  }

  #chooseBuilder(): void {
    const { type, schema } = this.#context;
    const parts = usedPartsOf(this.#context);
    const checks = schema && nestedChecks(schema);
    if (type?.kind === "struct" && (schema === undefined || checks !== undefined)) {
      const isScalar = (key: string) => !["struct", "list"].includes(typeOfPart(type, { name: key }).kind);
      if (!this.#keyToDirectory.keys().every(isScalar)) return;
      const { plan, build } = checkedBuilder(type, checks, parts, this.#keyToDirectory);
      this.#tape = new JsonTape(plan, parseJson);
      this.#build = build;
      return;
    }
    const { fields, item } = schema === undefined ? planOfParts(parts) : planOfSchema(schema);
    this.#awaitsExample = fields === undefined && item === undefined;
    if (item !== undefined) this.#buildValues({ item });
    if (fields === undefined) return;
    const directories = this.#keyToDirectory.keys().map((key): [string, JsonPlan] => [key, WHOLE]);
    this.#buildValues({ fields: [...new Map([...fields, ...directories])] });
  }

  #buildValues(plan: JsonPlan): void {
    this.#awaitsExample = false;
    if (plan.fields === undefined && plan.item === undefined) return;
    const window = this.#window;
    const build = valueBuilder(plan);
    const rowOf = this.#rowOfValue;
    const parseWhole = () => parseJson(window.decode(window.at, window.findLineEnd()));
    const isRow = this.#context.type === undefined && this.#keyToDirectory.size === 0;
    this.#tape = new JsonTape(plan, parseJson);
    this.#build = isRow ? build : (tape, slot) => rowOf(build(tape, slot), parseWhole);
  }
}

function usedPartsOf({ usedFields, usedParts = "all" }: ReadContext): UsedParts {
  if (usedParts !== "all" || usedFields === undefined) return usedParts;
  return { fields: Object.fromEntries(usedFields.map((name) => [name, "all"])) };
}

function parseExactly(line: string, { type }: ReadContext): unknown {
  const value = parseLine(line);
  if (value instanceof Rejection) return value;
  if (type !== undefined) return withExactNumbers(value, line, type);
  let rejection: Rejection | undefined;
  withExactNumbers(value, line, UNKNOWN_TYPE, (reason) => {
    rejection ??= new Rejection(reason);
  });
  return rejection ?? value;
}

function parseLine(line: string): unknown {
  try {
    return parseJson(line);
  } catch (error) {
    return new Rejection(
      `the line ${showValue(line)} is not valid JSON: ${(error as Error).message}. Each line must be a complete value`,
    );
  }
}

function directoryReaders(file: InputFile, { type = UNKNOWN_TYPE }: ReadContext): Map<string, DirectoryReader> {
  const readers = (file.partitionValues ?? []).map(([name, text]): [string, DirectoryReader] => {
    const convert = converterTo(type.kind === "struct" ? typeOfPart(type, { name }) : UNKNOWN_TYPE, "text");
    const read = (own: unknown) => {
      if (own !== undefined) checkReplacedValue(file, name, own);
      return convert(text);
    };
    return [name, read];
  });
  return new Map(readers);
}

function rowOfValue(
  file: InputFile,
  context: ReadContext,
  keyToDirectory: ReadonlyMap<string, DirectoryReader>,
): RowOfValue {
  const { type, schema } = context;
  if (type?.kind === "struct" && schema === undefined) {
    const stored = type.fields.filter(({ name }) => !isDirectoryColumn(file, name));
    const build = rowBuilder(file, stored.map(propertyColumn), context);
    return (value) => (isRecord(value) ? build(value) : notAnObject(value));
  }
  const convert = converterTo(type ?? UNKNOWN_TYPE, "json");
  const inputOf = (value: unknown) => {
    for (const [key, read] of keyToDirectory) {
      if (!isRecord(value)) return notAnObject(value);
      value[key] = read(Object.hasOwn(value, key) ? value[key] : undefined);
    }
    return convert(value);
  };
  return (value, parseWhole) => {
    const input = inputOf(value);
    if (schema === undefined || input instanceof Rejection) return input;
    return parseRow(schema, input, parseWhole && (() => inputOf(parseWhole())));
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
