/**
 * The fake timers of Vitest, Jest and Sinon replace the global `Date` with a subclass, and give each of its instances the
 * real class as a hidden `constructor` property. Volley treats those instances as ordinary Dates.
 */

/** The real `Date.prototype`, even if the clock is fake now or becomes so later. */
export const DATE_PROTOTYPE: object = new Date(0).constructor.prototype;

/** Whether fake timers have created this Date. They may have been removed since. */
export function isFakeDate(value: object): boolean {
  return (
    value instanceof Date &&
    Object.getOwnPropertyDescriptor(value, "constructor")?.value === DATE_PROTOTYPE.constructor &&
    Object.getPrototypeOf(value) !== DATE_PROTOTYPE
  );
}
