/** Objects that a task gets in place of another, such as an accumulator, whose own methods must run on the real one. */

const standInToTarget = new WeakMap<object, () => object>();

/** `target` returns the object that `standIn` forwards to at the moment. */
export function markStandIn<T extends object>(standIn: T, target: () => object): T {
  standInToTarget.set(standIn, target);
  return standIn;
}

/** Like `method.bind(self, ...args)`. If `self` is a stand-in, each call gets its target as `this`. */
export function bindMethod(method: Function, self: unknown, args: readonly unknown[]): Function {
  const target = standInToTarget.get(self as object);
  if (target === undefined) return Function.prototype.bind.call(method, self, ...args);
  return (...others: unknown[]) => Reflect.apply(method, target(), [...args, ...others]);
}
