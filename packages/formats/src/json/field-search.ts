/**
 * Looks for the declared fields in JSON Lines, for both readers. A field that no record has is probably misspelled, and
 * would be a column of nulls. The search ends as soon as every field has been found, which is usually in the first line.
 */

import type { InputFile } from "volley/extend";
import { nearestName, showValue, warnIfTasksAgree } from "volley/internal";
import { childPath, isRecord } from "volley/schema";
import { checkReplacedValue, warnOfReplacedColumns } from "../read/directory-columns.js";

/** @internal */
export interface DeclaredField {
  readonly name: string;
  /** The fields of its objects, which may be in lists. */
  readonly fields: readonly DeclaredField[];
}

/** What has been seen of the objects at one path. */
interface Objects {
  readonly path: string;
  readonly missing: Set<string>;
  readonly children: ReadonlyMap<string, Objects>;
  /** Undefined until an object has been seen. */
  keys: Set<string> | undefined;
}

const LINE_FEED = 10;
/** These lines are parsed in any case, for the names to suggest. */
const FIRST_LINES = 20;
const SUGGESTED_KEYS_MAX = 1000;

/** @internal */
export class FieldSearch {
  readonly #file: InputFile;
  readonly #ignoresCase: boolean;
  readonly #subject: string;
  readonly #root: Objects;
  readonly #all: Objects[] = [];
  #numLines = 0;

  constructor(file: InputFile, fields: readonly DeclaredField[], ignoresCase = false) {
    this.#file = file;
    this.#ignoresCase = ignoresCase;
    this.#subject = `fields ${JSON.stringify(fields)}`;
    this.#root = this.#objectsAt("", fields);
  }

  get isDone(): boolean {
    return this.#root.keys !== undefined && this.#all.every(({ missing }) => missing.size === 0);
  }

  /** Lines that the bytes have only in part are not valid JSON, and are ignored. */
  search(bytes: Buffer, decode = (from: number, until: number) => bytes.toString("utf8", from, until)): void {
    const addLineAt = (index: number) => {
      const found = bytes.indexOf(LINE_FEED, index);
      const end = found < 0 ? bytes.length : found;
      this.#addLine(decode(bytes.lastIndexOf(LINE_FEED, Math.min(index, end - 1)) + 1, end));
      return end + 1;
    };
    let next = 0;
    while (next < bytes.length && this.#numLines < FIRST_LINES && !this.isDone) next = addLineAt(next);
    for (const { missing } of this.#all) {
      for (const name of missing) {
        // Other characters may be escaped, or have another encoding.
        const plainStart = /^[\w .-]*/.exec(name)?.[0];
        const needle = plainStart === name ? `"${name}"` : `"${plainStart}`;
        let at = bytes.indexOf(needle, next);
        while (at >= 0 && missing.has(name)) at = bytes.indexOf(needle, addLineAt(at));
      }
    }
  }

  /** Call this when all lines have been searched, or when the search is done. */
  report(): void {
    if (this.#root.keys === undefined || this.#all.length === 0) return;
    const pathToWarning = new Map<string, string>();
    for (const { path, missing, keys, children } of this.#all) {
      if (keys === undefined) continue;
      const undeclared = [...keys].filter((key) => !children.has(key));
      for (const name of missing) {
        const nearest = nearestName(name, undeclared);
        const hint = nearest === undefined ? "" : ` Did you mean ${showValue(nearest)}?`;
        const field = childPath(path, name);
        pathToWarning.set(field, `No JSON record that was read has the schema's field ${showValue(field)}.${hint}`);
      }
    }
    warnIfTasksAgree("FIELD_NOT_READ", this.#subject, pathToWarning);
  }

  #objectsAt(path: string, fields: readonly DeclaredField[]): Objects {
    const children = new Map(
      fields.map((field) => [field.name, this.#objectsAt(childPath(path, field.name), field.fields)]),
    );
    const objects = { path, missing: new Set(children.keys()), children, keys: undefined };
    if (fields.length > 0) this.#all.push(objects);
    return objects;
  }

  #addLine(line: string): void {
    let record: unknown;
    try {
      record = JSON.parse(line.trim());
    } catch {
      // The reader reports a malformed line.
      return;
    }
    if (!isRecord(record)) return;
    this.#numLines++;
    warnOfReplacedColumns(this.#file, Object.keys(record), this.#ignoresCase);
    if (this.#file.partitionValues?.length) {
      for (const [name, value] of Object.entries(record))
        checkReplacedValue(this.#file, name, value, this.#ignoresCase);
    }
    addValue(this.#root, record);
  }
}

function addValue(objects: Objects, value: unknown): void {
  if (Array.isArray(value)) {
    for (const item of value) addValue(objects, item);
  } else if (isRecord(value)) {
    objects.keys ??= new Set();
    for (const key of Object.keys(value)) {
      if (objects.keys.size < SUGGESTED_KEYS_MAX) objects.keys.add(key);
      objects.missing.delete(key);
      const child = objects.children.get(key);
      if (child !== undefined && child.children.size > 0) addValue(child, value[key]);
    }
  }
}
