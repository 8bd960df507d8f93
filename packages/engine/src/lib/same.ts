/** Its argument: for emitted code that needs a call and no effect. */
export function same<T>(value: T): T {
  return value;
}
