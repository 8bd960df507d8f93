/**
 * The memory of the SIMD kernel. Both the AssemblyScript in `packages/extend/kernel` and its callers import this file, so it may
 * have only constants. A word has four bytes.
 *
 *     0         LINES        ENTRIES                    PLAN
 *     | text    | lines      | CSV: the index           | JSON: the wanted parts
 *     |         |            | JSON: the tape           |
 *
 * The text begins at address 0, so an address in it is also an index.
 */

export const TEXT_BYTES_MAX = 1 << 18;
/** The kernel reads and writes whole blocks, and so a little beyond the end of each region. */
export const PADDING_BYTES = 256;
/** Enough for one word for each byte of the text. */
export const REGION_BYTES = 4 * TEXT_BYTES_MAX + PADDING_BYTES;
export const LINES = TEXT_BYTES_MAX + PADDING_BYTES;
export const ENTRIES = LINES + REGION_BYTES;
export const PLAN = ENTRIES + REGION_BYTES;

// The tape of JSON consists of slots, each of which describes one value. With a plan for `id` and `tags[].n`, the line
// {"x":0,"id":7,"tags":[{"n":"a"},null]} becomes:
//
//     slot       KIND      LINK        FIRST      SECOND
//     a line     OBJECT    (see below) slot 0
//     0 id       INTEGER               7
//     1 tags     LIST                  slot 2     2 items
//     2 tags[0]  OBJECT    slot 4      slot 3
//     3 n        ASCII                 28         29
//     4 tags[1]  NULL      slot 5
//
// The fields of an object are consecutive, in the order of the plan. A slot is named by the index of its first word, counted
// from `ENTRIES`. The lines have the first slots. The link of a line is twice the index after its end, plus 1 if it has a number
// of kind NUMBER.
export const SLOT_WORDS = 4;
export const KIND = 0;
export const LINK = 1;
export const FIRST = 2;
export const SECOND = 3;
export const JSON_LINES_MAX = 1 << 10;

/** The object lacks the field, or the kernel does not accept the line. */
export const MISSING = 0;
export const NULL = 1;
export const FALSE = 2;
export const TRUE = 3;
/** An integer of up to 9 digits, which is `FIRST`. */
export const INTEGER = 4;
/** An integer of up to 15 characters, and a fraction of as many. `FIRST` and `SECOND` are one double. */
export const LARGE_INTEGER = 5;
export const FRACTION = 6;
/** From here on, `FIRST` and `SECOND` bound some text. This is a number that is longer, or that has an exponent. */
export const NUMBER = 7;
/** The characters of a string without escapes. */
export const ASCII = 8;
export const UTF_8 = 9;
/** Any other string with its quotes, and an object or a list that is not pruned. */
export const SOURCE = 10;
/** These two are pruned. */
export const OBJECT = 11;
export const LIST = 12;

// A node of the plan begins with its kind. That of a list then has the address of its items' node. That of an object has the
// number of its keys, and then the keys. The address 0 stands for a value that is wanted whole.
export const NODE_WORDS = 2;
export const ITEMS = 1;
/** An object may have other keys. */
export const SOME_FIELDS = 2;
/** An object that has another key, or the same one twice, is not pruned. */
export const ONLY_FIELDS = 3;
/** An object is pruned only if it has exactly these keys, in this order. */
export const SAME_FIELDS = 4;

export const KEY_WORDS = 4;
export const KEY_LENGTH = 0;
export const KEY_TEXT = 1;
export const KEY_NODE = 2;
/** The field that has this key's place if the keys are sorted by their lengths, and then by their bytes. */
export const KEY_SORTED = 3;
