/** Keeps what this slot has asked DuckDB about the footers of Parquet files, because every query over them asks the same. */

import { statSync } from "node:fs";
import type { KernelConnection } from "./kernel.js";

/** The bound for all questions and answers together, as characters of JSON. */
const CHARACTERS_MAX = 4 << 20;

const questionToAnswer = new Map<string, unknown>();
let characters = 0;

/** Changes whenever the file does, also if its modification time is set back. */
export function fileVersion(path: string): string {
  const { ino, size, mtimeMs, ctimeMs } = statSync(path);
  return `${ino} ${size} ${mtimeMs} ${ctimeMs}`;
}

/** Returns the answer of `ask`, which must follow from `sql` and the footers at `paths` alone. Do not modify it. */
export async function askFooters<T>(
  sql: string,
  paths: readonly string[],
  ask: (sql: string) => Promise<T>,
): Promise<T> {
  const question = `${paths.map(fileVersion).join()}\n${sql}`;
  if (questionToAnswer.has(question)) return questionToAnswer.get(question) as T;
  const answer = await ask(sql);
  questionToAnswer.set(question, answer);
  characters += question.length + JSON.stringify(answer).length;
  if (characters > CHARACTERS_MAX) {
    questionToAnswer.clear();
    characters = 0;
  }
  return answer;
}

/** Like `askFooters`, for rows of strings, booleans, small numbers and lists of those. */
export function footerRows(sql: string, paths: readonly string[], connection: KernelConnection): Promise<unknown[][]> {
  return askFooters(sql, paths, async () => (await connection.run(sql)).getRowsJS());
}
