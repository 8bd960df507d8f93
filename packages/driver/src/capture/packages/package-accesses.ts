/**
 * Uses regular expressions to find which members of imported packages a source calls or writes. Whether a call
 * configures the package is decided later, from the package's own functions. There can be false positives, and a source
 * that lets a package object escape may call any member by name.
 */

import { importedNames } from "../modules/imported-names.js";

/** Ends the path of a write to a deleted or computed member: `axios.defaults.headers.common["Accept"] = type`. */
export const COMPUTED_MEMBER = "*";

export interface PackageAccess {
  readonly specifier: string;
  /**
   * The member path, such as `["default", "extend"]`. For a bare name it is the name itself, which may be an export.
   */
  readonly path: readonly string[];
  /** `Settings.defaultZone = "utc"`, `Object.assign(Settings, ...)` */
  readonly isWritten: boolean;
  /** The call's result is unused, so it was made for its side effects. Calls that may return a decorator also count. */
  readonly isStatement: boolean;
  /** The call is passed another value from the same package: `yup.addMethod(yup.string, "phone", check)`. */
  readonly takesPackageValue: boolean;
  /** The member is read as a value, so it may be changed under another name: `const options = axios.defaults`. */
  readonly escapes: boolean;
}

export interface PackageAccesses {
  readonly touches: readonly PackageAccess[];
  /**
   * The specifiers of packages that escape: `setup(Handlebars)`, `const p = pluralize`, `export { default } from
   * "dayjs"`.
   */
  readonly escaping: ReadonlySet<string>;
}

/** Import statements name packages without using them. `export ... from` lets a package escape. */
const IMPORTS = /\bimport\s*[\w$\s,*{}]+?\s*from\s*["'][^"'\n]+["']/g;
const REEXPORTS = /\bexport\s*(?:\*|\{[^{}]*\})[\w$\s]*from\s*["']([^"'\n]+)["']/g;
/**
 * Matches `import("x")`, `createRequire(file)("x")` and `require("x").set(1)`. Names bound by a plain `require` are
 * covered by `importedNames`.
 */
const LOADS =
  /(?:\bimport|\)|\b(?!require\b)[\w$]*[rR]equire[\w$]*|\brequire(?=[^)]*\)\s*\.))\s*\(\s*["']([^"'\n]+)["']\s*\)/g;
/** Matches the text before a call whose result is unused: `; `, `; isReady && `, `beforeAll(() => `. */
const STATEMENT =
  /(?:(?:^|[;{})\n])\s*(?:[\w$.!]+\s*(?:&&|\|\|)\s*)?|\b(?:else|void)\s*|\b(?:before\w*|forEach)\)?\([\w$\s(),]*=>\s*)(?:await\s*)?(?:\(0,\s*)?$/;
const WRITER = /\b(?:Object|Reflect)\.(?:assign|define\w+|set)\(\s*(?:\(0,\s*)?$/;
/** Helpers such as lodash's write to their first argument, if they have more than one. */
const MERGER = /\b(?:assign\w*|merge\w*|defaults\w*|extend)\)?\(\s*(?:\(0,\s*)?$/;
const AFTER_DELETE = /\bdelete\s+$/;
/** Some files are scanned before a compiler has removed their types. */
const ANNOTATION = /\b(?:const|let|var)\s+[\w$]+\s*:\s*$/;
/** A `new` expression uses an instance, not the package itself. */
const AFTER_NEW = /\bnew\s+$/;
/** The names that compilers generate for module objects: `luxon_1.Settings`, `_luxon.Settings`. */
const MODULE = /^(?:__vite_ssr_import_\d+__|import_[\w$]+|_[\w$]+|[\w$]+_\d+)$/;
/** With `const type = Type(() => Leg); type(Animal.prototype, "legs")`, any call may have returned the decorator. */
const DECORATES = /(?<!\b(?:Object|Reflect)\.\w+)\(\s*[\w$]+\.prototype\s*,/;
const LOOKBEHIND_CHARS = 60;

export function packageAccesses(source: string, isPackage: (specifier: string) => boolean): PackageAccesses {
  const escaping = new Set<string>();
  for (const pattern of [REEXPORTS, LOADS])
    for (const [, specifier = ""] of source.matchAll(pattern)) if (isPackage(specifier)) escaping.add(specifier);
  const names = new Map<string, readonly string[]>();
  for (const [name, specifiers] of importedNames(source)) {
    const packages = [...specifiers].filter(isPackage);
    if (packages.length > 0 && !IMPORT_KEYWORDS.has(name)) names.set(name, packages);
  }
  if (names.size === 0) return { touches: [], escaping };
  const touches: PackageAccess[] = [];
  const isOwn = ownNames(names);
  const decorates = DECORATES.test(source);
  const used = source.replace(IMPORTS, (text) => " ".repeat(text.length));
  for (const match of used.matchAll(useOf([...names.keys()]))) {
    const [, name = "", members = "", next = ""] = match;
    const before = used.slice(Math.max(0, match.index - LOOKBEHIND_CHARS), match.index);
    if (AFTER_NEW.test(before) || ANNOTATION.test(before)) continue;
    const after = used.slice(match.index + name.length + members.length);
    const path: string[] = members.match(/[\w$]+/g) ?? [];
    if (next.startsWith("[")) path.push(COMPUTED_MEMBER);
    const isDeleted = AFTER_DELETE.test(before);
    if (isDeleted) path.splice(after.startsWith("[") ? path.length : -1, 1, COMPUTED_MEMBER);
    const isWritten = isDeleted || (path.length > 0 && next !== "" && next !== "(");
    const isWriter = WRITER.test(before) || (MERGER.test(before) && /^\)?\s*,/.test(after));
    const isWhole = path.length === 0 || (path.join() === "default" && MODULE.test(name));
    const escapes = next === "" && isValue(before, after);
    for (const specifier of names.get(name) ?? []) {
      if (escapes && isWhole) escaping.add(specifier);
      const isStatement = next === "(" && (decorates || STATEMENT.test(before));
      const takesPackageValue = isStatement && isOwn(specifier, used.slice(match.index + match[0].length));
      touches.push({
        specifier,
        takesPackageValue,
        escapes: escapes && !isWhole,
        path: path.length === 0 ? [name] : path,
        isWritten: isWritten || isWriter,
        isStatement,
      });
    }
  }
  return { touches, escaping };
}

const DECLARED = /\b(?:instanceof|typeof|function\b[^()]*\([^()]*|(?:var|let|const)\s[^;=()]*|catch\s*\()\s*$/;

/**
 * Whether a bare name is read as a value, rather than being a key or a parameter or variable with the same name (`(_,
 * index) => index`).
 */
function isValue(before: string, after: string): boolean {
  if (DECLARED.test(before) || /^\s*=>/.test(after)) return false;
  if (/[{,]\s*$/.test(before) && /^\s*:/.test(after)) return false;
  return !/^[^()]{0,200}\)\s*=>/.test(after.slice(0, 220));
}

/** Returns a test for whether a call's first argument, at the start of `text`, is a name from the same package. */
function ownNames(names: ReadonlyMap<string, readonly string[]>): (specifier: string, text: string) => boolean {
  return (specifier, text) =>
    names.get(/^\s*(?:\(0,\s*)?([\w$]+)/.exec(text.slice(0, LOOKBEHIND_CHARS))?.[1] ?? "")?.includes(specifier) ===
    true;
}

/** Keywords that appear in import clauses and are not names. */
const IMPORT_KEYWORDS = new Set(["as", "default", "type", "const", "let", "var"]);

/** Matches the end of an assignment's target from its first computed key on: `[names[0]].type`. */
const COMPUTED = String.raw`(?:\[(?:[^[\]\n]|\[[^[\]\n]*\])+\][\w$.]*\s*)*`;

function useOf(names: readonly string[]): RegExp {
  const escaped = names.map((name) => name.replaceAll("$", "\\$"));
  return new RegExp(
    `(?<![\\w$"'/-]|(?<!\\.\\.)\\.)(${escaped.join("|")})(?![\\w$"'/-])((?:\\s*\\??\\.\\s*[\\w$]+)*)\\)?\\s*(\\(|${COMPUTED}[-+*/|&?]{0,2}=(?![=>]))?`,
    "g",
  );
}

const MEMBERS = /(?:\.\s*|["'`])([\w$]+)/g;
/** In patterns: `const { addIrregularRule: add } = pluralize`. */
const DESTRUCTURED = /(?<=[{,]\s*)([\w$]+)(?=\s*[,}:=])/g;
const CALLED = /(?:^|[;{})\n])\s*(?:await\s+)?(?:\(0,\s*)?(?:[\w$]+\??\.)*([\w$]+)\)?\s*\(/g;
/** Skips `this.name =` and `exports.name =`, which almost always write to the program's own objects. */
const ASSIGNED = /(?<!\bthis|\bexports)\.([\w$]+)\s*=(?![=>])/g;

/**
 * The member names that a source mentions, calls as a statement, or assigns to. Any of them may apply to a package
 * object that escaped.
 */
export interface SourceWords {
  readonly all: ReadonlySet<string>;
  readonly called: ReadonlySet<string>;
  readonly assigned: ReadonlySet<string>;
}

export function sourceWords(source: string): SourceWords {
  const found = (pattern: RegExp): Set<string> => new Set([...source.matchAll(pattern)].map(([, word = ""]) => word));
  return {
    all: new Set([...found(MEMBERS), ...found(DESTRUCTURED)]),
    called: found(CALLED),
    assigned: found(ASSIGNED),
  };
}
