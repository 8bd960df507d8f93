/** One declaration file that tsc has emitted, of which only the declarations that are asked for are published. */
import { parseSync } from "vite";

/** The name that asks for every export of a file. */
export const ALL = "*";

export class DeclarationFile {
  #text;
  #statements;
  #comments;
  /** The statements, and the specifiers of imports and exports, that are published. */
  #kept = new Set();
  #internalMembers = [];
  #requested = new Set();

  constructor(path, text) {
    const { program, comments } = parseSync(path, text);
    this.#text = text;
    this.#comments = new Map(comments.map((comment) => [text.slice(comment.end).search(/\S/) + comment.end, comment]));
    this.#statements = program.body;
  }

  /**
   * Keeps the declaration of `name` and everything in this file that it refers to, except for `@internal` members.
   * Returns what they need from other files, as `[specifier, name]` pairs.
   */
  keep(name) {
    const imports = [];
    const pending = [name];
    for (const wanted of pending) {
      if (this.#requested.has(wanted)) continue;
      this.#requested.add(wanted);
      for (const statement of this.#statements) {
        if (statement.specifiers?.length > 0) this.#keepSpecifiers(statement, wanted, pending, imports);
        else if (!this.#kept.has(statement) && this.#declares(statement, wanted)) {
          this.#kept.add(statement);
          this.#follow(statement, pending, imports);
        }
      }
    }
    return imports;
  }

  #declares(statement, name) {
    const node = statement.declaration ?? statement;
    // `declare global`, `declare module` and `export {}` take effect without being referred to.
    if (node.type === "TSModuleDeclaration" && (node.global || node.id.type === "Literal")) return true;
    if (statement.type === "ExportNamedDeclaration" && !statement.declaration) return true;
    // So does `import "./error-codes.js"`.
    if (statement.type === "ImportDeclaration") return true;
    if (name === ALL) return statement.type === "ExportNamedDeclaration" && !this.#isInternal(statement);
    return (node.declarations ?? [node]).some(({ id }) => id?.name === name);
  }

  #keepSpecifiers(statement, name, pending, imports) {
    const isExport = statement.type === "ExportNamedDeclaration";
    for (const specifier of statement.specifiers) {
      const { local, imported, exported = local } = specifier;
      if (name === ALL ? !isExport || this.#isInternal(statement) : exported.name !== name) continue;
      this.#kept.add(statement).add(specifier);
      if (statement.source) imports.push([statement.source.value, isExport ? local.name : (imported?.name ?? ALL)]);
      else pending.push(local.name);
    }
  }

  /** Collects the names that a node refers to. */
  #follow(node, names, imports) {
    if (node.type === "Identifier" && !node.typeAnnotation) names.push(node.name);
    if (node.type === "ImportDeclaration") imports.push([node.source.value, ""]);
    if (node.type === "TSImportType") imports.push([node.source.value, firstName(node.qualifier)]);
    for (const [field, value] of Object.entries(node)) {
      if (field === "qualifier" || (field === "key" && !node.computed)) continue;
      for (const child of [value].flat().filter((child) => typeof child?.type === "string")) {
        if (Array.isArray(value) && this.#isInternal(child)) this.#internalMembers.push(child);
        else this.#follow(child, names, imports);
      }
    }
  }

  #isInternal(node) {
    return /@internal\b/.test(this.#comments.get(node.start)?.value ?? "");
  }

  /** Returns the text of what is kept. Every line stays in its place, so that the declaration map remains valid. */
  toString() {
    const edits = [
      // Without a constructor, the class would seem to have a public one.
      ...this.#internalMembers.map((node) => [node, node.kind === "constructor" ? "protected constructor();" : ""]),
      ...this.#statements.flatMap((node) => (this.#kept.has(node) ? this.#withKeptSpecifiers(node) : [[node, ""]])),
    ];
    let text = this.#text;
    for (const [node, replacement] of edits.sort(([a], [b]) => b.start - a.start)) {
      const { start } = this.#comments.get(node.start) ?? node;
      text =
        text.slice(0, start) + replacement + text.slice(start, node.end).replace(/[^\n]/g, "") + text.slice(node.end);
    }
    // A file without an import or export would not be a module.
    return text.replace(/^ +$/gm, "").replace(/^(?=\/\/# source)/m, this.#kept.size === 0 ? "export {};\n" : "");
  }

  #withKeptSpecifiers(statement) {
    const kept = statement.specifiers?.filter((specifier) => this.#kept.has(specifier));
    if (kept?.length === statement.specifiers?.length) return [];
    const list = kept.map(({ start, end }) => this.#text.slice(start, end)).join(", ");
    return [[statement, this.#text.slice(statement.start, statement.end).replace(/\{.*\}/s, () => `{ ${list} }`)]];
  }
}

function firstName(qualifier) {
  return qualifier?.left ? firstName(qualifier.left) : (qualifier?.name ?? ALL);
}
