/**
 * `json_deserialize_sql` refuses a tree that is nested more than 256 deep, and no setting lifts that. So a deep tree is printed
 * in pieces. A marker stands for each query or call that has been cut out, and its text then replaces the marker's.
 */

import { GENERATED_PREFIX, withoutQuotedText } from "../base/sql-text.js";
import { columnReference, isExpression, isSelect, type QueryTree, selectTree } from "../logical/syntax-tree.js";

/** A node with this many levels of objects and lists below it is cut out. */
const HEIGHT_MAX = 120;
/** DuckDB prints these in the same way wherever they are. */
const CAN_BE_CUT = /^(BETWEEN|CASE|CAST|COMPARISON|CONJUNCTION|FUNCTION|OPERATOR)$/;
const MARKER = new RegExp(String.raw`(?:SELECT ${GENERATED_PREFIX}query|${GENERATED_PREFIX}call)(\d+)_`, "g");

/** Returns the SQL of each tree. `print` is called once, with trees that are not deep. */
export async function printInPieces(
  trees: readonly QueryTree[],
  print: (pieces: readonly QueryTree[]) => Promise<string[]>,
): Promise<string[]> {
  const pieces: QueryTree[] = [];
  const roots = trees.map((tree) => cut(tree, pieces)[0] as QueryTree);
  if (pieces.length === 0) return print(trees);
  const printed = await print([...pieces, ...roots]);
  // A piece has only the markers of earlier ones.
  for (const [index, sql] of printed.entries()) printed[index] = withPieces(sql, printed);
  return printed.slice(pieces.length);
}

/** Returns a value with markers in place of its deep parts, which it adds to `pieces`, and the height that is left. */
function cut(value: object, pieces: QueryTree[]): [rest: object, height: number] {
  let rest = value;
  let height = 0;
  for (const key in value) {
    const child: unknown = value[key as keyof object];
    if (typeof child !== "object" || child === null) continue;
    const [part, below] = cut(child, pieces);
    height = Math.max(height, below + 1);
    if (part === child) continue;
    if (rest === value) rest = Array.isArray(value) ? [...value] : { ...value };
    Reflect.set(rest, key, part);
  }
  if (height < HEIGHT_MAX) return [rest, height];
  if (isSelect(rest)) return [selectTree(columnReference(`${GENERATED_PREFIX}query${pieces.push(rest) - 1}_`)), 0];
  if (!isExpression(rest) || !CAN_BE_CUT.test(rest.class)) return [rest, height];
  const index = pieces.push(selectTree({ ...rest, alias: "" })) - 1;
  return [{ ...columnReference(`${GENERATED_PREFIX}call${index}_`), alias: rest.alias }, 0];
}

function withPieces(sql: string, printed: readonly string[]): string {
  let result = "";
  let start = 0;
  for (const { 0: marker, 1: number, index } of withoutQuotedText(sql).matchAll(MARKER)) {
    const piece = printed[Number(number)] as string;
    result += sql.slice(start, index) + (marker.startsWith("SELECT") ? piece : piece.slice("SELECT ".length));
    start = index + marker.length;
  }
  return result + sql.slice(start);
}
