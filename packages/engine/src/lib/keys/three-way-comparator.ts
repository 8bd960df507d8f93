type Order = (a: unknown, b: unknown) => number;

const comparators = new WeakMap<Order, Order>();

/**
 * Turns a one-sided user comparator into a three-way one. `(a, b) => (a < b ? -1 : 0)` is enough for
 * `Array.prototype.sort`, but merges, heaps and searches would mistake "greater" for "equal". Until the comparator has
 * returned both signs, each zero result is checked again with the arguments swapped.
 */
export function threeWayComparator(order: Order): Order {
  const cached = comparators.get(order);
  if (cached !== undefined) return cached;
  let hasLess = false;
  let hasMore = false;
  const complete: Order = (a, b) => {
    const sign = order(a, b);
    if (sign < 0) hasLess = true;
    else if (sign > 0) hasMore = true;
    else if (!(hasLess && hasMore)) {
      const back = order(b, a);
      if (back !== 0) return -back;
    }
    return sign;
  };
  comparators.set(order, complete);
  return complete;
}
