/**
 * Validates JSON lines, and notes on the tape where the parts are that the plan wants. It accepts only what `JSON.parse` accepts.
 * It also refuses some valid lines: one that is nested too deeply or overflows the tape, and one with an escape in a key of
 * an object that is pruned. The conventions are those of json-scalars.ts.
 */

import * as layout from "../src/task/kernel/layout";
import {
  byteAt,
  describe,
  endOfAscii,
  prepareVectors,
  QUOTE,
  readNumber,
  readRestOfString,
  readString,
  readWord,
  takeHasNumberText,
} from "./json-scalars";

const TAB = 9;
const LF = 10;
const CR = 13;
const SPACE = 32;
const COMMA = 44;
const NINE = 57;
const COLON = 58;
const OPEN_LIST = 91;
const CLOSE_LIST = 93;
const OPEN_OBJECT = 123;
const CLOSE_OBJECT = 125;
const DEPTH_MAX = 64;

const SLOT_BYTES = 4 * layout.SLOT_WORDS;
const TAPE_START = layout.ENTRIES + SLOT_BYTES * layout.JSON_LINES_MAX;
/** This slot follows the tape. It takes the values that are not wanted. */
const UNREAD_SLOT = layout.ENTRIES + layout.REGION_BYTES - SLOT_BYTES;
/** No further line is begun beyond this address, so a line has at least half of the tape. */
const TAPE_MIDDLE = (TAPE_START + UNREAD_SLOT) / 2;

/** The first free slot. */
let tape = TAPE_START;

/** Returns the length of the tape that `readJsonLines` has written, including the slots of the lines. */
export function tapeWords(): i32 {
  return nameOf(tape);
}

/** Describes the first lines of the text, which must end with a line feed. `root` is a node. Returns the number of those lines. */
export function readJsonLines(length: i32, root: i32): i32 {
  prepareVectors();
  tape = TAPE_START;
  let count = 0;
  for (let at = 0; at < length && count < layout.JSON_LINES_MAX && tape < TAPE_MIDDLE; count++) {
    const slot = layout.ENTRIES + SLOT_BYTES * count;
    let end = readValue(skipSpaces(at), root, slot, 0);
    if (end !== 0) end = skipSpaces(end);
    if (end !== 0 && byteAt(end) === CR) end++;
    if (end === 0 || byteAt(end) !== LF) {
      describe(slot, layout.MISSING, 0, 0);
      end = at;
      while (byteAt(end) !== LF) end++;
    }
    at = end + 1;
    store<i32>(slot, 2 * at + i32(takeHasNumberText()), 4 * layout.LINK);
  }
  return count;
}

function nameOf(slot: i32): i32 {
  return (slot - layout.ENTRIES) >> 2;
}

function wordOf(address: i32, index: i32): i32 {
  return load<i32>(address + 4 * index);
}

function skipSpaces(at: i32): i32 {
  return byteAt(at) > SPACE ? at : afterSpaces(at);
}

function afterSpaces(at: i32): i32 {
  while (byteAt(at) === SPACE || byteAt(at) === TAB) at++;
  return at;
}

/** Returns the first of `count` new slots, or 0 if the tape is full. */
function allocate(count: i32): i32 {
  const first = tape;
  const end = first + SLOT_BYTES * count;
  if (end > UNREAD_SLOT) return 0;
  for (let slot = first; slot < end; slot += SLOT_BYTES) store<i32>(slot, layout.MISSING, 4 * layout.KIND);
  tape = end;
  return first;
}

function readValue(at: i32, node: i32, slot: i32, depth: i32): i32 {
  const first = byteAt(at);
  if (first === QUOTE) return inline.always(readString(at, slot));
  if (first <= NINE) return inline.always(readNumber(at, slot));
  if (first === OPEN_OBJECT) return depth < DEPTH_MAX ? readObject(at, node, slot, depth + 1) : 0;
  if (first === OPEN_LIST) return depth < DEPTH_MAX ? readList(at, node, slot, depth + 1) : 0;
  return readWord(at, slot);
}

function readObject(start: i32, node: i32, slot: i32, depth: i32): i32 {
  const kind = node === 0 ? layout.ITEMS : wordOf(node, 0);
  const count = kind === layout.ITEMS ? 0 : wordOf(node, 1);
  const slots = inline.always(allocate(count));
  if (slots === 0) return 0;
  // Most lines have their keys in the same order, so the field after the last one that was found is tried first.
  let expected = 0;
  let hasOthers = false;
  let isInOrder = true;
  let at = inline.always(skipSpaces(start + 1));
  let hasMember = byteAt(at) !== CLOSE_OBJECT;
  while (hasMember) {
    const end = inline.always(endOfKey(at, count > 0));
    if (end <= 0) return 0;
    const field = inline.always(findField(node, count, expected, at + 1, end));
    let child = 0;
    let to = UNREAD_SLOT;
    if (field >= 0) {
      child = wordOf(keyOf(node, field), layout.KEY_NODE);
      to = slots + SLOT_BYTES * field;
      if (field !== expected) isInOrder = false;
      // The slot shows only the last value of a repeated key.
      if (!isInOrder && wordOf(to, layout.KIND) !== layout.MISSING) hasOthers = true;
      expected = field + 1;
    } else hasOthers = true;
    at = inline.always(skipSpaces(end + 1));
    if (byteAt(at) !== COLON) return 0;
    at = inline.always(skipSpaces(at + 1));
    at = inline.always(readValue(at, child, to, depth));
    if (at === 0) return 0;
    at = inline.always(skipSpaces(at));
    hasMember = byteAt(at) === COMMA;
    if (hasMember) at = inline.always(skipSpaces(at + 1));
  }
  if (byteAt(at) !== CLOSE_OBJECT) return 0;
  if (isPruned(kind, hasOthers, isInOrder && expected === count)) describe(slot, layout.OBJECT, nameOf(slots), 0);
  else describe(slot, layout.SOURCE, start, at + 1);
  return at + 1;
}

function isPruned(kind: i32, hasOthers: bool, hasAllInOrder: bool): bool {
  if (kind === layout.SOME_FIELDS) return true;
  return !hasOthers && (kind === layout.ONLY_FIELDS || (kind === layout.SAME_FIELDS && hasAllInOrder));
}

/** Returns the index of the closing quote, or at most 0. An escape could hide that a key `isCompared` equal. */
function endOfKey(start: i32, isCompared: bool): i32 {
  if (byteAt(start) !== QUOTE) return 0;
  const end = inline.always(endOfAscii(start + 1));
  if (byteAt(end) === QUOTE) return end;
  const after = readRestOfString(start, end, UNREAD_SLOT);
  return isCompared && wordOf(UNREAD_SLOT, layout.KIND) === layout.SOURCE ? 0 : after - 1;
}

function keyOf(node: i32, field: i32): i32 {
  return node + 4 * (layout.NODE_WORDS + layout.KEY_WORDS * field);
}

/** Returns the field whose key is the text from `start` to `end`, or -1. */
function findField(node: i32, count: i32, expected: i32, start: i32, end: i32): i32 {
  if (expected < count && inline.always(compareKey(keyOf(node, expected), start, end)) === 0) return expected;
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    const field = wordOf(keyOf(node, middle), layout.KEY_SORTED);
    const order = inline.always(compareKey(keyOf(node, field), start, end));
    if (order === 0) return field;
    if (order < 0) low = middle + 1;
    else high = middle;
  }
  return -1;
}

function compareKey(key: i32, at: i32, end: i32): i32 {
  const longer = wordOf(key, layout.KEY_LENGTH) - (end - at);
  if (longer !== 0) return longer;
  let text = wordOf(key, layout.KEY_TEXT);
  let same = 16;
  while (same === 16 && at < end) {
    same = ctz(~i8x16.bitmask(i8x16.eq(v128.load(text), v128.load(at))));
    text += same;
    at += same;
  }
  return at >= end ? 0 : byteAt(text) - byteAt(at);
}

function readList(start: i32, node: i32, slot: i32, depth: i32): i32 {
  const wantsItems = node !== 0 && wordOf(node, 0) === layout.ITEMS;
  const child = wantsItems ? wordOf(node, 1) : 0;
  const first = tape;
  let count = 0;
  let at = inline.always(skipSpaces(start + 1));
  let hasItem = byteAt(at) !== CLOSE_LIST;
  for (; hasItem; count++) {
    const item = wantsItems ? allocate(1) : UNREAD_SLOT;
    if (item === 0) return 0;
    at = inline.always(readValue(at, child, item, depth));
    if (at === 0) return 0;
    store<i32>(item, nameOf(tape), 4 * layout.LINK);
    at = inline.always(skipSpaces(at));
    hasItem = byteAt(at) === COMMA;
    if (hasItem) at = inline.always(skipSpaces(at + 1));
  }
  if (byteAt(at) !== CLOSE_LIST) return 0;
  if (wantsItems) describe(slot, layout.LIST, nameOf(first), count);
  else describe(slot, layout.SOURCE, start, at + 1);
  return at + 1;
}
