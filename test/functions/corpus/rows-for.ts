/** Generates rows that an unknown function might accept. */

type RowOf = (index: number) => unknown;

const FIELDS_MAX = 10;

const number = (index: number) => [0, 1, 2.5, -3, 7, 12][index % 6]!;
const text: RowOf = (index) => ["", "a b", "1,2.5,x", "Zü rich", "string", " 3\t4 x.y"][index % 6];
const vector = (index: number) => Array.from({ length: 10 }, (_, d) => number(index + d * d));
const pair =
  (key: RowOf, value: RowOf): RowOf =>
  (index) => [key(index), value(index + 1)];

/** Objects have the properties that the source appears to use. */
export function rowsFor(source: string): readonly RowOf[] {
  const named = [...source.matchAll(/[.{,]\s*([a-zA-Z]\w*)\b(?!\()/g)].map(([, name]) => name as string);
  const names = [...new Set(named)].filter((name) => name !== "then" && !(name in {})).slice(0, FIELDS_MAX);
  const object =
    (value: RowOf): RowOf =>
    (index) =>
      Object.fromEntries(names.map((name, offset) => [name, value(index + offset)]));
  const sometimes: RowOf = (index) => (index % 3 === 0 ? null : text(index));
  const objects = [
    ...[number, text, vector, object(number), pair(number, text), sometimes].map(object),
    pair(text, object(number)),
  ];
  const plain = [number, text, vector, (index: number) => Float64Array.from(vector(index))];
  return [
    ...plain,
    pair(text, number),
    pair(vector, number),
    pair(number, pair(number, text)),
    ...(names.length > 0 ? objects : []),
  ];
}
