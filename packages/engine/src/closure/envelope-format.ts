/**
 * The binary format of an envelope, which is a serialized graph of values.
 *
 * Every object, function and symbol is a node, and primitives are stored inline in slots. Nodes are numbered in
 * creation order: anything that a node needs at creation (a class's parent, an instance's prototype, a function's
 * constants) has a smaller number. If that is impossible, as for mutually recursive functions, the function receives
 * the value later through a setter.
 *
 * Layout: magic, strings, templates, node records, record offsets, root slots, watched variables. Bump MAGIC when changing the format.
 * Envelopes are never persisted.
 */

export const MAGIC = 0x35_45_4c_56;

export const SLOT = {
  undefined: 0,
  null: 1,
  true: 2,
  false: 3,
  int: 4,
  negativeInt: 5,
  double: 6,
  string: 7,
  text: 8,
  bigint: 9,
  node: 10,
  /** An array's hole. */
  hole: 11,
} as const;

export const NODE = {
  object: 1,
  array: 2,
  date: 3,
  regexp: 4,
  map: 5,
  set: 6,
  error: 7,
  boxed: 8,
  buffer: 9,
  view: 10,
  symbol: 11,
  global: 12,
  symbolFor: 13,
  module: 14,
  known: 15,
  handle: 16,
  function: 17,
  class: 18,
  member: 19,
  prototypeOf: 20,
  bound: 21,
  weakMap: 22,
  weakSet: 23,
  weakRef: 24,
  require: 25,
  importer: 26,
  importMeta: 27,
  cell: 28,
  construct: 29,
  sparseArray: 30,
  nested: 31,
  numbers: 32,
  plain: 33,
  part: 34,
  called: 35,
  refused: 36,
  schema: 37,
} as const;

export type NodeKind = (typeof NODE)[keyof typeof NODE];

/**
 * Whether records of this kind have a byte payload after their slots, stored inline or, if large, in a separate block.
 */
export function hasBytes(kind: NodeKind): boolean {
  return kind === NODE.buffer || kind === NODE.numbers || kind === NODE.plain;
}

/** Where a record's payload is stored. */
export const BYTES = { here: 0, block: 1 } as const;

/**
 * The handle type used to request a block's bytes from the host. Its data is `{ id }`, and the result is a Uint8Array
 * that must not be modified.
 */
export const BLOCK_HANDLE = "block";

/**
 * Prefixes a step in a module path that is a variable in the scope of the preceding function, rather than a property.
 */
export const VARIABLE_STEP = "()";

/** Bits of a property's attributes. */
export const ATTRIBUTE = { writable: 1, enumerable: 2, configurable: 4, accessor: 8 } as const;
/** The attributes of a property created by assignment. */
export const ATTRIBUTE_PLAIN = 7;

/** Flags for the optional sections of a record. */
export const SECTION = { prototype: 1, plain: 2, special: 4, privates: 8, closed: 16 } as const;

/** An object's integrity level. */
export const INTEGRITY_LEVEL = { notExtensible: 1, sealed: 2, frozen: 3 } as const;

/** Selects the value, getter or setter of a class member. */
export const MEMBER = { value: 0, get: 1, set: 2 } as const;

/** The factory of a function or class. It is compiled once for all functions with the same source and location. */
export interface Template {
  /** An expression: `(k, helper) => (x => x * k + helper(x))`. */
  readonly text: string;
  /** V8's name for the script: a path or a URL. */
  readonly file: string;
  /**
   * The zero-based position of the factory's first character, chosen so that the function keeps its original position.
   * The column may be negative.
   */
  readonly line: number;
  readonly column: number;
  /** The names of the factory's parameters, followed by those of the late-bound values. */
  readonly names: readonly string[];
  /** The number of trailing `names` that are bound late. */
  readonly lateCount: number;
  /** A `class` factory returns a DeserializedClass. A `function` factory returns the function, or [function, setLate]. */
  readonly kind: "function" | "class";
  /** Whether the function never assigns to a captured variable. */
  readonly assignsNothing: boolean;
}

/** A variable of the program that tasks might change. The driver lists them, and executors look (`state-watch.ts`). */
export interface WatchedVariable {
  /** How a message names it, such as "`state` in `random`". */
  readonly label: string;
  /** Where it is used, as `file:line:column` of the running script. */
  readonly place: string;
  /** The node of its value or cell. Undefined for a function of a package, whose state is all in `packageNodes`. */
  readonly node: number | undefined;
  /** The nodes of the variables of the package functions that it holds. */
  readonly packageNodes: readonly number[];
  /** The program calls a method such as `add` on it, so any change in a package's object is meant to last. */
  readonly isWritten: boolean;
  /** The program both writes and reads it, so a row may depend on the rows before it. */
  readonly linksRows?: true;
  /** The variable is this property of the global object. `node` is that object if the driver sends the property, and else a function that names it. */
  readonly globalKey?: string;
}

/** The result of a class's factory. */
export interface DeserializedClass {
  readonly made: Function;
  /** Supplies the values that did not exist when the class was created. */
  readonly setLate?: (values: readonly unknown[]) => void;
  /** Whether instances have private fields, methods or accessors. */
  readonly stamps: boolean;
  /** Enabled while instances are deserialized: constructors return immediately and initializers are skipped. */
  readonly quiet?: { on: boolean };
  /** Sets the private fields that this class declares. */
  readonly setPrivate?: (instance: object, values: readonly unknown[]) => void;
  /** The names (with the `#`) of the private fields that this class declares. `getPrivate` returns their values. */
  readonly privateNames: readonly string[];
  readonly getPrivate?: (instance: object) => unknown[];
  /** Factories for functions that are defined inside the class and use its private names. */
  readonly nested?: readonly ((...values: readonly unknown[]) => unknown)[];
  readonly setStaticPrivate?: (values: readonly unknown[]) => void;
  readonly getStaticPrivate?: () => unknown[];
}
