/** Decides which class instances can be serialized as rows, and builds the errors for the others. */
import { VolleyError } from "../../lib/errors.js";
import type { ClassRegistry, PrivateFields } from "../types.js";

interface ClassInspection {
  /** Why the class's instances can never be serialized. */
  readonly refused?: { readonly reason: string; readonly hint?: string };
  /** The class's first private member. */
  readonly privateMember?: string;
  /** The constructor passes `this` to a function, which may store the instance's state elsewhere. */
  readonly leaksThis?: boolean;
  /** The name of a built-in class other than Object that it extends. */
  readonly builtinParent?: string | undefined;
}

/** A row class. `privates` is set if its instances have private members. */
export interface RowClass {
  readonly classId: number;
  readonly privates: PrivateFields | undefined;
}

/** Caches the result of inspecting each class's source. */
const inspections = new WeakMap<Function, ClassInspection>();

/** `hint` tells the user what to do instead. */
export function notTransferable(what: string, hint = "map it to plain data first"): VolleyError {
  return new VolleyError("ROW_NOT_TRANSFERABLE", `a row holds ${what}, which cannot be serialized; ${hint}`);
}

export function describeFunction(value: Function): string {
  return value.name === "" ? "a function" : `the function ${value.name.slice(0, 60)}`;
}

/**
 * Finds an object's class from its prototype or, failing that, from the object itself (in some packages several classes
 * share a prototype). Throws ROW_NOT_TRANSFERABLE if there is none.
 */
function constructorOf(prototype: object, instance?: object): Function {
  for (const holder of [prototype, instance]) {
    const constructor: unknown =
      holder !== undefined && Object.hasOwn(holder, "constructor") ? holder.constructor : undefined;
    if (typeof constructor === "function" && constructor.prototype === prototype) return constructor;
  }
  throw notTransferable("an object whose prototype is neither Object.prototype, null nor that of a class");
}

/**
 * The class of instances with this prototype. Throws ROW_NOT_TRANSFERABLE, with the class's name, if they cannot be
 * serialized. `instance` is passed for objects that will be stored as their properties alone.
 */
export function rowClassOf(prototype: object, classes: ClassRegistry, instance?: object): RowClass {
  const constructor = constructorOf(prototype, instance);
  const inspection = inspectionOf(constructor);
  const { refused: rejection, privateMember } = inspection;
  if (rejection !== undefined) throw notTransferable(rejection.reason, rejection.hint);
  if (inspection.leaksThis === true && instance !== undefined && isBare(instance)) {
    throw notTransferable(
      `an instance of the class ${nameOf(constructor)}, which stores its state outside its properties`,
      "map it to a string or a number, and recreate it from that",
    );
  }
  if (inspection.builtinParent !== undefined && instance !== undefined) {
    throw notTransferable(
      `an instance of the class ${nameOf(constructor)}, a subclass of the built-in class ${inspection.builtinParent}`,
    );
  }
  const privates = privateMember === undefined ? undefined : classes.privateFields?.(constructor);
  if (privateMember !== undefined && privates === undefined) throw privateMemberError(constructor);
  const classId = classes.idOf(constructor);
  if (classId === undefined)
    throw notTransferable(`an instance of the class ${nameOf(constructor)}, which is not registered in this process`);
  return { classId, privates };
}

function inspectionOf(constructor: Function): ClassInspection {
  let inspection = inspections.get(constructor);
  if (inspection === undefined) {
    inspection = inspectClass(constructor);
    inspections.set(constructor, inspection);
  }
  return inspection;
}

/** Whether an object is plain, or an instance of a class that keeps all of its state in properties. */
export function hasOnlyProperties(instance: object): boolean {
  const prototype = Object.getPrototypeOf(instance) as object | null;
  if (prototype === null || prototype === Object.prototype) return true;
  const constructor: unknown = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  if (typeof constructor !== "function") return false;
  const { refused, privateMember, builtinParent, leaksThis } = inspectionOf(constructor);
  if (refused !== undefined || privateMember !== undefined || builtinParent !== undefined) return false;
  return leaksThis !== true || !hasExternalState(instance, constructor);
}

/**
 * Returns the id of a class whose instances have no state beyond their properties, or undefined if it has private
 * members. Throws the same errors as `rowClassOf`.
 */
export function openClassIdOf(prototype: object, classes: ClassRegistry, instance?: object): number | undefined {
  const { classId, privates } = rowClassOf(prototype, classes, instance);
  return privates === undefined ? classId : undefined;
}

/** Returns the id of a class that extends a built-in class. */
export function subclassIdOf(prototype: object, classes: ClassRegistry): number {
  const classId = openClassIdOf(prototype, classes);
  if (classId !== undefined) return classId;
  throw privateMemberError(constructorOf(prototype));
}

/** Creates the error for an instance whose private members are inaccessible. */
export function privateMemberError(constructor: Function): VolleyError {
  return notTransferable(
    `an instance of the class ${nameOf(constructor)} with the private member ${privateMemberOf(constructor)} (only the class itself can read or create it)`,
    "use an ordinary field, or map it to plain data first",
  );
}

/** Creates the error for an object that has a class's prototype but lacks its private members. */
export function missingPrivateMembersError(constructor: Function): VolleyError {
  return notTransferable(
    `an object with the prototype of the class ${nameOf(constructor)} but without its private members`,
    "create it with the class's constructor",
  );
}

function nameOf(constructor: Function): string {
  return constructor.name === "" ? "(anonymous)" : constructor.name;
}

function inspectClass(constructor: Function): ClassInspection {
  const source = Function.prototype.toString.call(constructor);
  if (isNative(constructor) || isGlobalClass(constructor)) {
    if (constructor.name === "Promise") return { refused: { reason: "a promise", hint: "await it in mapAsync" } };
    const reason = `an instance of the built-in class ${nameOf(constructor)}`;
    if (constructor instanceof Function) return { refused: { reason } };
    const hint =
      "it is from another VM context, as Node's own values are under Jest, so create it again, as with new Date(date), or map it to plain data";
    return { refused: { reason, hint } };
  }
  const privateMember = privateMemberOf(constructor);
  const builtinParent = builtinParentOf(constructor);
  if (privateMember !== undefined) return { privateMember, builtinParent };
  return { leaksThis: LEAKS_THIS.test(constructorBody(source)), builtinParent };
}

/** Node writes many of its classes in JavaScript. A program's own globals are enumerable, and those of Node are not. */
function isGlobalClass(constructor: Function): boolean {
  const property = Object.getOwnPropertyDescriptor(globalThis, constructor.name);
  return property?.enumerable === false && Reflect.get(globalThis, constructor.name) === constructor;
}

function isNative(constructor: Function): boolean {
  return /\{\s*\[native code\]\s*\}$/.test(Function.prototype.toString.call(constructor));
}

/** Instances of a subclass of, say, WeakMap or Promise have state that is not in their properties. */
function builtinParentOf(constructor: Function): string | undefined {
  for (let at = constructor.prototype as object | null; at !== null; at = Object.getPrototypeOf(at) as object | null) {
    const parent: unknown = Object.getOwnPropertyDescriptor(at, "constructor")?.value;
    if (typeof parent === "function" && parent.name !== "Object" && isNative(parent)) return parent.name;
  }
  return undefined;
}

function isBare(instance: object): boolean {
  return Reflect.ownKeys(instance).length === 0;
}

/**
 * Whether the constructor adds instances to a WeakMap or WeakSet, as compilers do for private members. For an instance
 * without own properties, passing `this` to any function counts.
 */
export function hasExternalState(instance: object, constructor: Function): boolean {
  const body = constructorBody(Function.prototype.toString.call(constructor));
  return (isBare(instance) ? LEAKS_THIS : /(?:\.(?:set|add)|_classPrivate\w+)\(\s*this\s*[,)]/).test(body);
}

const LEAKS_THIS = /[(,]\s*this\s*[,)]/;

/**
 * Extracts the constructor body by matching brackets. Brackets inside strings are not handled, since they are rare
 * there.
 */
function constructorBody(source: string): string {
  const start = /\bconstructor\s*(?=\()/.exec(source);
  if (start === null) return "";
  const params = closing(source, start.index + start[0].length, "()");
  const body = source.indexOf("{", params);
  return source.slice(body + 1, closing(source, body, "{}"));
}

/** Returns the index after the bracket that closes the one at `start`. */
function closing(source: string, start: number, [open, close]: string): number {
  let depth = 1;
  let end = start + 1;
  for (; end < source.length && depth > 0; end++) depth += source[end] === open ? 1 : source[end] === close ? -1 : 0;
  return end;
}

/**
 * Returns a private instance field of the class or its ancestors, if any. Ignores methods and accessors, which hold no
 * state.
 */
export function privateStateOf(constructor: Function): string | undefined {
  return firstOfChain(constructor, true);
}

/** Returns a private instance member of the class or its ancestors, if any. */
export function privateMemberOf(constructor: Function): string | undefined {
  return firstOfChain(constructor, false);
}

/** Like `privateMemberOf`, but ignores ancestors. A result without a leading # describes a compiler helper. */
export function ownPrivateMemberOf(constructor: Function): string | undefined {
  return privateMember(Function.prototype.toString.call(constructor), false);
}

function firstOfChain(constructor: Function, fieldsOnly: boolean): string | undefined {
  for (
    let one: Function | null = constructor;
    typeof one === "function";
    one = Object.getPrototypeOf(one) as Function | null
  ) {
    const field = privateMember(Function.prototype.toString.call(one), fieldsOnly);
    if (field !== undefined) return field;
  }
  return undefined;
}

/** Matches the compiler helpers that store private members in WeakMaps. */
const COMPILED_PRIVATE = /\b_{1,2}(?:classPrivate\w+|private(?:Add|Get|Set|Method))\b/;

/** Finds the first private instance member in a class's source, ignoring comments and strings. */
function privateMember(source: string, fieldsOnly: boolean): string | undefined {
  const helper = COMPILED_PRIVATE.exec(source)?.[0];
  if (helper !== undefined) return `that its compiler stores with ${helper}`;
  if (!source.includes("#") || !source.startsWith("class")) return undefined;
  const bare = source.replace(
    /\/\*[\s\S]*?\*\/|\/\/[^\n]*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)*`/g,
    " ",
  );
  for (const match of bare.matchAll(
    /(\bstatic\s+(?:async\s+)?(?:get\s+|set\s+)?\*?\s*)?(\.|\?\.|\bin\b)?(#[\p{ID_Start}$_][\p{ID_Continue}$]*)(\s+in\b)?/gu,
  )) {
    const [, isStatic, access, name, isCheck] = match;
    if (isStatic !== undefined || access !== undefined || isCheck !== undefined) continue;
    const isMethod = /^\s*\(/.test(bare.slice(match.index + match[0].length));
    if (!isMethod || !fieldsOnly) return name;
  }
  return undefined;
}
