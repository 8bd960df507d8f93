import { hasDescriptiveHiddenClass, hasHiddenClassOf } from "./hidden-class.js";

/** The hidden classes that a test remembers. A joined row has several, and so do rows with optional fields. */
const EXAMPLES_MAX = 8;

/** Recognizes records: plain objects whose properties are all enumerable data properties with names. */
export class RecordTest {
  readonly #examples: object[] = [];
  #exampleCount = 0;

  has(value: object): value is Record<string, unknown> {
    if (hasHiddenClassOf(value, this.#examples)) return true;
    if (Object.getPrototypeOf(value) !== Object.prototype) return false;
    for (const key of Reflect.ownKeys(value)) {
      const property = Object.getOwnPropertyDescriptor(value, key) as PropertyDescriptor;
      if (typeof key === "symbol" || property.enumerable !== true || !("value" in property)) return false;
    }
    if (hasDescriptiveHiddenClass(value)) {
      this.#examples[this.#exampleCount % EXAMPLES_MAX] = value;
      this.#exampleCount++;
    }
    return true;
  }
}
