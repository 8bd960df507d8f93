/** `t.order` in generated code: compares and orders values. */

import { BoundedHeap } from "../../lib/bounded-heap.js";
import { identity } from "../../lib/identity.js";
import { keysEqual } from "../../lib/keys/keys-equal.js";
import { compareValues } from "../../lib/keys/ordering.js";
import { threeWayComparator } from "../../lib/keys/three-way-comparator.js";

export class TaskOrder {
  readonly compare = compareValues;
  readonly threeWayComparator = threeWayComparator;
  readonly same = identity;
  readonly keysEqual = keysEqual;

  boundedHeap(limit: number, compare: (a: unknown, b: unknown) => number, descending: boolean): BoundedHeap<unknown> {
    return new BoundedHeap(limit, compare === compareValues ? compare : threeWayComparator(compare), descending);
  }
}
