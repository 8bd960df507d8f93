/** `t.files` in generated code: reads and writes files and runs external programs. */

import type { LineFields } from "../../columnar/strings/line-fields.js";
import type { StringViews } from "../../columnar/strings/string-views.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { assert } from "../../lib/assert.js";
import { ObjectOutput, objectBatches } from "../files/object-file.js";
import type { FileSplit, TaskIo } from "../task/task-io.js";
import type { TaskInput } from "../task/task-spec.js";
import { readDelimitedText } from "../text/delimited-text.js";
import { scanFields } from "../text/field-scanner.js";
import { pipeLines } from "../text/pipe-lines.js";
import { readPositionedLines } from "../text/positioned-lines.js";
import { readWords } from "../text/read-words.js";
import { readLines } from "../text/text-lines.js";
import { TextOutput } from "../text/text-output.js";
import { fixedRecords, wholeFiles, wholeTexts } from "../text/whole-files.js";
import type { WordSplit } from "../text/word-split.js";

export class TaskFiles {
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;

  constructor(io: TaskIo, classes: ClassRegistry) {
    this.#io = io;
    this.#classes = classes;
  }

  /** Reads the lines of text splits in batches. */
  lines(input: TaskInput): Iterable<readonly string[]> {
    return readLines(this.#io, splitsOf(input));
  }

  /** Reads the lines of text splits, each with its file and byte offset. */
  positionedLines(input: TaskInput, encoding = "utf-8", replacesInvalid = false): Iterable<unknown> {
    return readPositionedLines(this.#io, splitsOf(input), { encoding, replacesInvalid });
  }

  /** Reads lines and splits them into words, which are returned as UTF-8 views. */
  words(input: TaskInput, split: WordSplit): Iterable<StringViews> {
    return readWords(this.#io, splitsOf(input), split);
  }

  /** Reads lines as bytes and splits them into fields at a separator character. */
  fields(input: TaskInput, separator: string): Iterable<LineFields> {
    return scanFields(this.#io, splitsOf(input), separator);
  }

  delimitedText(
    input: TaskInput,
    encoding: string,
    lineSep: string | undefined,
    replacesInvalid = false,
    withPath = false,
  ): Iterable<unknown> {
    return readDelimitedText(this.#io, splitsOf(input), { encoding, lineSep, replacesInvalid }, withPath);
  }

  wholeFiles(input: TaskInput): Iterable<unknown> {
    return wholeFiles(this.#io, splitsOf(input));
  }

  wholeTexts(input: TaskInput, encoding = "utf-8", replacesInvalid = false): Iterable<unknown> {
    return wholeTexts(this.#io, splitsOf(input), { encoding, replacesInvalid });
  }

  fixedRecords(input: TaskInput, length: number): Iterable<unknown> {
    return fixedRecords(this.#io, splitsOf(input), length);
  }

  objectBatches(input: TaskInput, keepsClasses: boolean, isLabeled = false): Iterable<BatchView> {
    return objectBatches(this.#io, splitsOf(input), keepsClasses, this.#classes, isLabeled);
  }

  objectOutput(directory: string, keepsClasses: boolean, label?: string): ObjectOutput {
    return new ObjectOutput(this.#io, directory, keepsClasses, this.#classes, label);
  }

  /** Pipes the rows through an external program and returns its output lines. */
  pipe(rows: Iterable<unknown>, command: readonly string[], env: Readonly<Record<string, string>>): Iterable<string> {
    return pipeLines(this.#io, rows, command, env);
  }

  textOutput(directory: string, codec: "gzip" | undefined): TextOutput {
    return new TextOutput(this.#io, directory, codec);
  }
}

function splitsOf(input: TaskInput): readonly FileSplit[] {
  assert(input.kind === "splits", "a splits input");
  return input.splits;
}
