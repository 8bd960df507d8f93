/**
 * The location in user code that created an RDD or called an action. Capturing it costs one Error object. The stack is
 * formatted lazily, so that a lineage of 100,000 nodes does not pay for formatting.
 */

export interface SourceLocation {
  /** A path as the system writes it; "" when unknown. */
  readonly file: string;
  /** 1-based; 0 when unknown. */
  readonly line: number;
  /** 1-based; 0 when unknown. */
  readonly column: number;
}

const UNKNOWN: SourceLocation = Object.freeze({ file: "", line: 0, column: 0 });

/**
 * The directories whose stack frames belong to Volley: `packages/` in a checkout, or, for the bundle, `dist/` and the
 * source directories named in its source map.
 */
const OWN_ROOTS = ownRoots(import.meta.url);

/** The comma-separated names of the libraries. `scripts/bundle.mjs` defines it. */
declare const __libraries: string | undefined;

function ownRoots(url: string): readonly string[] {
  const path = comparable(stripScheme(url));
  const inCheckout = path.lastIndexOf("/packages/engine/src/");
  if (inCheckout >= 0) return [`${path.slice(0, inCheckout)}/packages/`];
  const dist = path.slice(0, path.lastIndexOf("/") + 1);
  const packages = dist.slice(0, dist.lastIndexOf("/", dist.lastIndexOf("/", dist.length - 2) - 1) + 1);
  const libraries = typeof __libraries === "undefined" ? [] : __libraries.split(",");
  return [dist, ...["engine", "driver", "volley", ...libraries].map((name) => `${packages}${name}/src/`)];
}

/** A frame on Windows names its file as `file:///C:/a.js`, `C:\a.js` or, under Vite, `C:/a.js`. All become `C:\a.js`. */
function stripScheme(file: string): string {
  const isUrl = file.startsWith("file://");
  const path = isUrl ? decodeURIComponent(file.slice(7)).replace(/^\/(?=[a-z]:\/)/i, "") : file;
  if (isWindowsPath(path)) return path.replaceAll("/", "\\");
  // The URL of a file on a network share has a host.
  return isUrl && !path.startsWith("/") ? `\\\\${path.replaceAll("/", "\\")}` : path;
}

function isWindowsPath(file: string): boolean {
  return /^(?:[a-z]:[\\/]|\\\\)/i.test(file);
}

/** Tools on Windows disagree on the case of drive letters, and the file system ignores case. */
function comparable(file: string): string {
  return isWindowsPath(file) ? file.replaceAll("\\", "/").toLowerCase() : file;
}

/** Whether the file of a location is an absolute path, and not a name such as `node:fs` or `<anonymous>`. */
export function isFilePath(file: string): boolean {
  return file.startsWith("/") || isWindowsPath(file);
}

/** Returns the file of a location without its directory. */
export function fileNameOf(file: string): string {
  return file.slice(file.search(isWindowsPath(file) ? /[^\\/]*$/ : /[^/]*$/));
}

/** Parses one line of a V8 stack trace. Returns undefined if the line has no source location. */
export function locationOfFrame(line: string): SourceLocation | undefined {
  const found = /^(.+):(\d+):(\d+)$/.exec(locationTextOf(line));
  return found === null
    ? undefined
    : { file: stripScheme(found[1]!), line: Number(found[2]), column: Number(found[3]) };
}

/** Returns the part of `at name (location)` or `at location` that is the location. A path may contain parentheses. */
export function locationTextOf(frame: string): string {
  const text = frame.trim().replace(/^at (?:async )?/, "");
  if (!text.endsWith(")")) return text;
  // A function's name may contain them too, so the start of an absolute path or a URL is the better sign.
  const start = / \((?=eval at |\/|[a-z]+:|\\\\)/i.exec(text)?.index ?? text.lastIndexOf(" (");
  const location = text.slice(start + 2, -1);
  // Frames of evaluated code look like `at f (eval at g (file.js:1:2), <anonymous>:3:4)`.
  return location.startsWith("eval at ") ? location.slice(location.lastIndexOf("), ") + 3) : location;
}

/** Whether a path or a URL is inside an installed package. */
export function isPackageFile(file: string): boolean {
  return /[\\/]node_modules[\\/]/.test(file);
}

/** True for a file of Volley itself (not its tests). */
export function isOwnFile(file: string): boolean {
  const path = comparable(file);
  return OWN_ROOTS.some((root) => path.startsWith(root)) && !file.includes(".test.");
}

function isForeign(file: string): boolean {
  return file.startsWith("node:") || file.startsWith("<") || file === "native";
}

/**
 * The call sites of library functions that run jobs, by the options object that they pass to every action. Such a job
 * is named after the function that the user called instead of after the action.
 */
export const optionsToCallSite = new WeakMap<object, CallSite>();

/** The locations of the calls that have used `checkOwnKeyTypes`. */
export const placesThatCheckKeyTypes = new WeakSet<SourceLocation>();

/** The name of a method and the place in the user's code that called it, which errors and plans show. */
export class CallSite {
  /** The call site whose `attribute` method is running. */
  static #enclosing: CallSite | undefined;
  /** The method that the user called: "map", "reduceByKey", ... */
  readonly operator: string;
  #error: Error | undefined;
  #location: SourceLocation | undefined;

  /** `method` is the package function that the user called. Its frame and those it calls are omitted from the stack. */
  constructor(operator: string, method?: Function) {
    this.operator = operator;
    if (CallSite.#enclosing !== undefined) {
      this.#location = CallSite.#enclosing.place;
      return;
    }
    const limit = Error.stackTraceLimit;
    // An assignment would throw under --frozen-intrinsics.
    if (limit < 16) Reflect.set(Error, "stackTraceLimit", 16);
    this.#error = new Error();
    if (method !== undefined) Error.captureStackTrace(this.#error, method);
    Reflect.set(Error, "stackTraceLimit", limit);
  }

  /** The first frame outside Volley. */
  get place(): SourceLocation {
    if (this.#location === undefined) {
      this.#location = firstUserLocation(this.#error?.stack ?? "");
      this.#error = undefined;
    }
    return this.#location;
  }

  /**
   * Calls `create`, and gives this location to the RDDs and actions that it creates synchronously. A library needs this
   * after an `await`, when the user's frame is no longer on the stack.
   */
  attribute<T>(create: () => T): T {
    const outer = CallSite.#enclosing;
    CallSite.#enclosing = this;
    try {
      return create();
    } finally {
      CallSite.#enclosing = outer;
    }
  }

  /** @internal Stops the driver's warning about the key types of the joins attributed to this call, which has its own. */
  checkOwnKeyTypes(): void {
    placesThatCheckKeyTypes.add(this.place);
  }

  /** Formats the call site as Spark does: `reduceByKey at words.ts:12`. */
  toString(): string {
    const { file, line } = this.place;
    return file === "" ? this.operator : `${this.operator} at ${fileNameOf(file)}:${line}`;
  }
}

function firstUserLocation(stack: string): SourceLocation {
  for (const text of stack.split("\n").slice(1)) {
    const location = locationOfFrame(text);
    if (location !== undefined && !isOwnFile(location.file) && !isForeign(location.file)) return location;
  }
  return UNKNOWN;
}
