/**
 * Tells whether two applications run the same code, for `durable` and `memoize`. It looks only at what executors get:
 * envelopes, the broadcasts and modules that those name, set-ups, added files, and the environment variables that the
 * functions read. The same code may be reported as changed, but changed code never as the same.
 */

import { createHash } from "node:crypto";
import { basename, sep } from "node:path";
import { scriptPath } from "@volley/capture/inspector/scripts.js";
import { SOURCE_FILE } from "@volley/capture/modules/loaded-files.js";
import { type ModuleReference, referencesOf } from "@volley/capture/references/references.js";
import { type Answer, evenIfIncomplete } from "@volley/capture/source/answer.js";
import { SourceCode } from "@volley/capture/source/source-code.js";
import { nameOf } from "@volley/engine/analysis/member-names.js";
import { EnvelopeReader } from "@volley/engine/closure/envelope-reader.js";
import { SETUP_PREFIX } from "@volley/engine/closure/known-values.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Driver } from "../runtime/driver.js";
import type { AddedCode } from "../shared/added-code.js";
import type { Closures } from "../shared/closures.js";
import { type HashContext, hashOfRoot } from "./envelope-hash.js";
import { describeLoadedCode, RECORDED_VERSION } from "./loaded-code.js";

export interface FingerprintParts {
  readonly driver: Driver;
  readonly closures: Closures;
  readonly addedCode: AddedCode;
  readonly volleyVersion: () => string;
}

/** One thing that can change, such as a function or a package. */
export interface CodePart {
  /** Finds the same part in another run. */
  readonly key: string;
  /** Names it in a message. */
  readonly name: string;
  /** Long enough to name a difference, and too short to confirm a guess at a secret. */
  readonly hint: string;
}

export interface Fingerprint {
  /** Sixteen hexadecimal digits. */
  readonly hash: string;
  readonly parts: readonly CodePart[];
}

export class CodeFingerprint implements HashContext {
  /** The accumulators, in an order that is the same in every run. */
  readonly accumulatorIds = new Set<number>();
  /** Those that receive bad records. The counts of `durable`'s format 2 refer to this order. */
  readonly badRecordIds = new Set<number>();
  /** Names some code or value that could not be read, and so cannot be compared. */
  lostCode: string | undefined;
  readonly #parts: FingerprintParts;
  readonly #added: { key: string; name: string; value: string }[] = [];
  readonly #bytesToReader = new Map<Uint8Array, EnvelopeReader>();
  readonly #broadcastToHash = new Map<number, string>();
  readonly #modules: ModuleReference[] = [];
  readonly #environment: Readonly<Record<string, string | undefined>>;
  /** The variables that the code reads. The others differ between shells and hosts. Every Date depends on the time zone. */
  readonly #variables = new Set(["TZ"]);
  /** The start of `process.argv`, which only says where the program is. */
  readonly #locations = process.argv.slice(0, SOURCE_FILE.test(process.argv[1] ?? "") ? 2 : 1);

  /** `environment` has the variables that tasks see. */
  constructor(parts: FingerprintParts, environment: Readonly<Record<string, string | undefined>>) {
    this.#parts = parts;
    this.#environment = environment;
  }

  add(key: string, name: string, value: string): void {
    this.#added.push({ key, name, value });
  }

  /** Returns a hash of one root of an envelope, and notes what else the envelope needs. */
  hashOf(envelope: Uint8Array, root: number, ignoredFields?: readonly string[]): string {
    return hashOfRoot(this.#open(envelope), root, this, ignoredFields);
  }

  /** Captures a value now, as an action would, and returns its hash. */
  hashOfValue(value: unknown, site: CallSite): string {
    try {
      return this.hashOf(this.#parts.closures.serializeUnsent([value], site), 0);
    } catch (error) {
      // The job may not need this value, and reports the error if it does.
      if (!VolleyError.is(error)) throw error;
      this.lostCode = `the values of ${site}`;
      return "";
    }
  }

  /** Adds what all functions share, and resolves with the fingerprint. */
  async finish(): Promise<Fingerprint> {
    const { closures, addedCode, volleyVersion } = this.#parts;
    for (const [index, id] of closures.setups.ids.entries())
      this.add(`setup ${index}`, `a function of vc.setup, or a value that it captures,`, this.broadcast(id));
    const loaded = await describeLoadedCode(this.#modules, addedCode);
    this.lostCode ??= loaded.unknown;
    this.#addVariables(SourceCode.environmentReads(loaded.sources.map((code) => ({ code }))), loaded.sources);
    const shared = [...this.#variables].flatMap((name): [string, string][] => {
      const value = this.#environment[name];
      return value === undefined ? [] : [[`the environment variable ${name}`, value]];
    });
    shared.push(["the version of Volley", volleyVersion() === "" ? "" : RECORDED_VERSION], ...loaded.versions);
    // They come first, because a function that has captured a changed variable or package has changed too.
    this.#added.unshift(...shared.sort().map(([name, value]) => ({ key: name, name, value })));
    return {
      hash: sha256(JSON.stringify(this.#added.map(({ key, value }) => [key, value]))).slice(0, 16),
      parts: this.#added.map(({ key, name, value }) => ({ key, name, hint: sha256(value).slice(0, 3) })),
    };
  }

  #open(bytes: Uint8Array): EnvelopeReader {
    const known = this.#bytesToReader.get(bytes);
    if (known !== undefined) return known;
    const reader = new EnvelopeReader(bytes);
    this.#bytesToReader.set(bytes, reader);
    const { modules, variables } = referencesOf(bytes);
    // The file that imports a package is not itself loaded by executors.
    this.#modules.push(...this.#takeAnswer(modules).filter(({ specifier, from }) => scriptPath(specifier) !== from));
    const own = reader.templates
      .filter(({ file }) => !isPackageFile(file))
      .map(({ text }) => SourceCode.ofFunction(text));
    this.#addVariables(variables, own);
    return reader;
  }

  #addVariables(named: Answer<string>, sources: readonly SourceCode[]): void {
    for (const name of this.#takeAnswer(named)) this.#variables.add(name);
    if (sources.some((code) => this.#usesLocale(code))) this.#variables.add("LANG").add("LC_ALL");
  }

  #usesLocale(code: SourceCode): boolean {
    if (!/ocale|Intl/.test(code.text)) return false;
    const members = code.collect((node) => (node.type === "MemberExpression" ? nameOf(node) : undefined));
    const usesMethod = this.#takeAnswer(members).some(
      (name) => name.startsWith("toLocale") || name === "localeCompare",
    );
    return usesMethod || this.#takeAnswer(code.freeNames()).includes("Intl");
  }

  /** What cannot be determined counts as changed. */
  #takeAnswer<T>(answer: Answer<T>): readonly T[] {
    if (!("all" in answer)) this.lostCode ??= answer.unknown;
    return evenIfIncomplete(answer);
  }

  // --- HashContext ----------------------------------------------------------------------------------------------------

  broadcast(id: number): string {
    const hash = this.#broadcastToHash.get(id) ?? this.#hashOfBroadcast(id);
    this.#broadcastToHash.set(id, hash);
    return hash;
  }

  #hashOfBroadcast(id: number): string {
    const bytes = this.block(id);
    return bytes.length === 0 ? "" : this.hashOf(bytes, 0);
  }

  block(broadcastId: number): Uint8Array {
    const bytes = this.#parts.driver.getBlock({ kind: "broadcast", broadcastId });
    if (bytes === undefined) this.lostCode = "a broadcast that has been destroyed";
    return bytes ?? new Uint8Array(0);
  }

  onAccumulator(id: number): void {
    this.accumulatorIds.add(id);
  }

  onBadRecords(accumulatorId: number): void {
    this.badRecordIds.add(accumulatorId);
  }

  portable(text: string): string {
    const { closures, addedCode } = this.#parts;
    if (this.#locations.includes(text)) return "";
    if (text.startsWith(SETUP_PREFIX))
      return text.replace(/\d+/, (id) => String(closures.setups.ids.indexOf(Number(id))));
    const added = addedCode.files.find((path) => text === path || text.startsWith(path + sep));
    return added === undefined ? text : `added ${basename(added)}${text.slice(added.length)}`;
  }
}

function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
