/**
 * A registry of Volley's own functions and classes that user values may refer to (partitioners, accumulators, ...). The
 * driver and executors both have them, so they are serialized by name and never as source. Entries are registered when
 * their modules load.
 */

import { assert } from "../lib/assert.js";

const nameToValue = new Map<string, object>();
const valueToName = new WeakMap<object, string>();
/** Starts the name of a value that `vc.setup` has returned. Its id and path follow as JSON. */
export const SETUP_PREFIX = "setup:";
const LIBRARY_SEPARATOR = "#";
/** Loads a library until `isDone` is true, and thereby registers its values. */
type LibraryLoader = (library: string, isDone: () => boolean) => void;
let loadLibrary: LibraryLoader | undefined;

/** Registers a Volley function, class or object under a name, and returns it. */
export function registerValue<T extends object>(name: string, value: T): T {
  assert(!nameToValue.has(name), `${name} is registered only once`);
  nameToValue.set(name, value);
  valueToName.set(value, name);
  return value;
}

/**
 * Registers the functions, classes and objects of one file of the library `volley/<library>`. The build adds a call to
 * each such file (`scripts/task-code/register.mjs`).
 */
export function registerLibraryValues(library: string, file: string, values: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(values)) {
    if (typeof value !== "function" && (typeof value !== "object" || value === null)) continue;
    const qualified = `${library}${LIBRARY_SEPARATOR}${file}:${name}`;
    addName(qualified, value);
    if (typeof value !== "function") continue;
    // A closure can also capture a method without its class, as in `model.predict.bind(model)`.
    for (const [key, { value: method }] of Object.entries(Object.getOwnPropertyDescriptors(value.prototype ?? {}))) {
      if (key !== "constructor" && typeof method === "function") addName(`${qualified}.prototype.${key}`, method);
    }
  }
}

/** A value that is exported again has several names, and is serialized by its first. */
function addName(name: string, value: object): void {
  nameToValue.set(name, value);
  if (!valueToName.has(value)) valueToName.set(value, name);
}

/** Sets the function that is called when a value of a library is looked up and missing. */
export function setLibraryLoader(load: LibraryLoader): void {
  loadLibrary = load;
}

/** Whether a name belongs to a library rather than to the core. */
export function isLibraryName(name: string): boolean {
  return name.includes(LIBRARY_SEPARATOR);
}

export function registeredName(value: object): string | undefined {
  return valueToName.get(value);
}

export function registeredValue(name: string): object {
  if (!nameToValue.has(name) && isLibraryName(name))
    loadLibrary?.(name.slice(0, name.indexOf(LIBRARY_SEPARATOR)), () => nameToValue.has(name));
  const value = nameToValue.get(name);
  assert(value !== undefined, `${name} is registered in this process`);
  return value;
}

/** The names of the functions that `preloadInSlot` has received. */
export const slotPreloads: string[] = [];

/** Makes the first slot of each local executor call a library's function, and thereby load the library, while the driver plans. */
export function preloadInSlot(load: () => unknown): void {
  const name = registeredName(load);
  assert(name !== undefined, `${load.name} is a function of a library`);
  slotPreloads.push(name);
}
