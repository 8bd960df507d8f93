import { membersOf } from "./captured-objects.js";
import { isDatePrototype } from "./exact-dates.js";
import { isFakeDate } from "./fake-dates.js";
import { isPlainObject, isReference } from "./plain-object.js";

/** Searching this many values takes about a tenth of a second. */
const VALUES_MAX = 1_000_000;

/**
 * Whether the elements are plain data, and no object is part of two of them. A function then cannot tell them from copies.
 * Returns false for elements that are too large to search.
 */
export function areSeparateData(elements: readonly unknown[]): boolean {
  const objectToElement = new Map<object, number>();
  const bufferToViews = new Map<ArrayBufferLike, ArrayBufferView[]>();
  let valueCount = 0;
  for (let index = 0; index < elements.length; index++) {
    const found = [elements[index]];
    for (const value of found) {
      if (!isReference(value) || objectToElement.get(value) === index) continue;
      if (objectToElement.has(value) || !isData(value)) return false;
      objectToElement.set(value, index);
      if (ArrayBuffer.isView(value)) {
        const views = bufferToViews.get(value.buffer) ?? [];
        views.push(value);
        bufferToViews.set(value.buffer, views);
      }
      for (const member of membersOf(value)) {
        if (++valueCount > VALUES_MAX) return false;
        if (isReference(member)) found.push(member);
      }
    }
  }
  return ![...bufferToViews.values()].some(overlap);
}

/** The entries of an archive are often views of one buffer, and so are sliding windows, which share their bytes. */
function overlap(views: ArrayBufferView[]): boolean {
  let end = 0;
  for (const { byteOffset, byteLength } of views.sort((a, b) => a.byteOffset - b.byteOffset)) {
    if (byteLength === 0) continue;
    if (byteOffset < end) return true;
    end = byteOffset + byteLength;
  }
  return false;
}

/** An instance of another class may have members that cannot be seen. */
function isData(value: object): boolean {
  if (Array.isArray(value) || isPlainObject(value) || ArrayBuffer.isView(value)) return true;
  const prototype = Object.getPrototypeOf(value) as object;
  return isFakeDate(value) || isDatePrototype(prototype) || prototype === Map.prototype || prototype === Set.prototype;
}
