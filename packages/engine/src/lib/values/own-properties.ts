/**
 * Finds the own properties that a loop over elements or over `Object.keys` would miss. These checks run for every row
 * that is written to a block; docs/internals/decisions/0003-blocks.md lists what they cost.
 */
// biome-ignore lint/correctness/noNodejsModules: it finds the named properties of a long array without listing its indices
import { inspect } from "node:util";
import { hasDescriptiveHiddenClass, hasHiddenClassOf } from "./hidden-class.js";
import { TYPED_ARRAYS } from "./typed-arrays.js";

export type OwnKey = string | symbol;

/** An array, a typed array or a Buffer. */
type Indexed = ArrayLike<unknown>;

const NO_KEYS: readonly OwnKey[] = [];

/** Listing keys allocates a string for each element. Beyond this length, `inspect`, which skips elements, is faster. */
const LISTED_LENGTH_MAX = 64;
/** Hidden classes that one search remembers. Rows with optional fields have several. */
const EXAMPLES_MAX = 4;

/** One array for each way in which V8 stores elements (any values, integers, doubles), without and with holes. */
const BARE_ARRAYS: readonly Indexed[] = ['[""]', "[0]", "[0.5]"]
  .map((json) => JSON.parse(json) as unknown[])
  .flatMap((packed) => [packed, Object.assign(packed.slice(), { length: 2 })]);

/** Examples without extra properties, by prototype. */
const BARE = new Map<object | null, readonly Indexed[]>([
  [Array.prototype, BARE_ARRAYS],
  [Buffer.prototype, [Buffer.alloc(1)]],
  ...TYPED_ARRAYS.map((type): [object, Indexed[]] => [type.prototype, [new type(1)]]),
]);

/** Whether `key` is an array index in canonical form. */
export function isIndex(key: OwnKey): key is string {
  if (typeof key !== "string") return false;
  const index = Number(key) >>> 0;
  return String(index) === key && index !== 4294967295;
}

/** Whether an array is an instance of `Array` itself and has nothing but its elements. It may have holes. */
export function isBareArray(array: readonly unknown[]): boolean {
  if (hasHiddenClassOf(array, BARE_ARRAYS)) return true;
  return Object.getPrototypeOf(array) === Array.prototype && findExtraKeys(array, BARE_ARRAYS).length === 0;
}

/** The own keys of an array or typed array other than its indices and an array's `length`, in order. */
export function extraKeys(value: Indexed): readonly OwnKey[] {
  const examples = BARE.get(Object.getPrototypeOf(value) as object | null);
  return examples !== undefined && hasHiddenClassOf(value, examples) ? NO_KEYS : findExtraKeys(value, examples);
}

function findExtraKeys(value: Indexed, examples: readonly Indexed[] | undefined): readonly OwnKey[] {
  if (value.length > LISTED_LENGTH_MAX && examples !== undefined && printsLike(value, examples[0]!)) return NO_KEYS;
  // The language lists indices first, then other keys in the order of their creation. An array's first is `length`.
  const keys = Reflect.ownKeys(value);
  let start = keys.length;
  if (Array.isArray(value)) {
    start = keys.lastIndexOf("length") + 1;
  } else {
    while (start > 0 && !isIndex(keys[start - 1] as OwnKey)) start--;
  }
  return start === keys.length ? NO_KEYS : keys.slice(start);
}

const printedExamples = new Map<Indexed, string>();

/** Without elements and numbers, `inspect` prints the same for all values of a class that have no extra properties. */
function printsLike(value: Indexed, example: Indexed): boolean {
  if (!printedExamples.has(example)) printedExamples.set(example, printed(example));
  return printed(value) === printedExamples.get(example);
}

function printed(value: Indexed): string {
  const options = { showHidden: true, maxArrayLength: 0, depth: 0, customInspect: false, getters: false };
  return inspect(value, options).replace(/[\d\s]+|items?|Shared/g, "");
}

/** Whether an object has an own property that is not enumerable or has a symbol as its key. */
export function hasHiddenProperties(value: object): boolean {
  return (
    Object.getOwnPropertyNames(value).length !== Object.keys(value).length ||
    Object.getOwnPropertySymbols(value).length > 0
  );
}

/** Whether any object among the first `count` values has hidden properties. Other values are skipped. */
export function someHaveHiddenProperties(values: readonly unknown[], count: number): boolean {
  // Examples are the caller's objects, which may change later, so they are not kept from one call to the next.
  const examples: object[] = [];
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (typeof value !== "object" || value === null || hasHiddenClassOf(value, examples)) continue;
    if (hasHiddenProperties(value)) return true;
    if (examples.length < EXAMPLES_MAX && hasDescriptiveHiddenClass(value)) examples.push(value);
  }
  return false;
}

/** The own keys of any object, without the indices of an array or typed array. */
export function keysBesideElements(value: object): readonly OwnKey[] {
  const isIndexed = Array.isArray(value) || (ArrayBuffer.isView(value) && !(value instanceof DataView));
  return isIndexed ? extraKeys(value as unknown as Indexed) : Reflect.ownKeys(value);
}
