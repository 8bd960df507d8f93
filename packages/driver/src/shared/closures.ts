/**
 * Serializes functions and values for the executors of one context. It owns what they may refer to: the classes of rows,
 * broadcasts, accumulators and the results of `vc.setup`.
 */

import { type CapturedEnvelope, captureEnvelope } from "@volley/capture/capture.js";
import type { ValueInfo } from "@volley/engine/analysis/function-info.js";
import { driverOnlyNames } from "@volley/engine/closure/driver-only.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Optimizations } from "@volley/engine/lib/optimizations.js";
import { RDD } from "@volley/engine/rdd/rdd.js";
import { registeredNameOf } from "@volley/engine/runtime/slot/known-classes.js";
import { LARGE_CLOSURE_BYTES, largeClosureAdvice } from "../observe/advice/code-advice.js";
import { LargeValues } from "../runtime/blocks/large-values.js";
import type { Driver } from "../runtime/driver.js";
import { ClassTable } from "./class-table.js";
import { type SetupCode, Setups } from "./setups.js";
import { type BroadcastStore, SharedVariables } from "./shared-variables.js";

export interface JobEnvelope {
  readonly id: number;
  readonly bytes: Uint8Array;
  readonly roots: readonly ValueInfo[];
  /** The program's own classes. They are the roots after `roots`. */
  readonly classes: readonly Function[];
  readonly hasAccumulator: boolean;
}

/** Returns the call site that a root value belongs to. */
type SiteOf = (root: number) => CallSite;

interface CaptureOptions {
  /** Stores a large value as a block of its own, and returns its id. */
  readonly storeAsBlock?: (bytes: Uint8Array) => number | undefined;
  /** Receives the broadcasts that the values use. By default, they are never garbage-collected. */
  readonly broadcasts?: object[];
  /** Receives the code of a function of `vc.setup`. */
  readonly ofSetup?: SetupCode;
}

interface ClosureParts {
  readonly driver: Driver;
  readonly broadcasts: BroadcastStore;
  readonly optimizations: Optimizations;
  /** Recognizes a public context object, which closures must not capture. */
  readonly isContext: (value: object) => boolean;
}

export class Closures {
  readonly classes: ClassTable;
  readonly shared: SharedVariables;
  readonly setups: Setups;
  readonly #parts: ClosureParts;
  readonly #largeValues: LargeValues;
  /** Broadcasts used by classes or by other broadcasts, which must never be garbage-collected. */
  readonly #pinnedBroadcasts: object[] = [];
  #hasBroadcastAccumulator = false;
  #hasSetupAccumulator = false;

  constructor(parts: ClosureParts) {
    const { driver, broadcasts } = parts;
    this.#parts = parts;
    // Classes and broadcasts are serialized like closures, and closures refer to both.
    this.classes = new ClassTable((classId, value, isLate) => this.#publishClass(classId, value, isLate));
    this.shared = new SharedVariables(broadcasts, this.classes, (value) => {
      const site = new CallSite("broadcast");
      return this.#capture([value], () => site, {});
    });
    this.setups = new Setups(driver.observers.warnings);
    this.#largeValues = new LargeValues(driver, () => this.shared.nextId());
  }

  #publishClass(classId: number, value: () => unknown, isLate: boolean): void {
    const site = new CallSite("rows");
    let bytes: Uint8Array | undefined;
    const define = (): Uint8Array => {
      bytes ??= this.serialize([value()], site);
      return bytes;
    };
    this.#parts.driver.putBlock({ kind: "class", classId }, isLate ? define : define());
  }

  /** Serializes values that last as long as the context. */
  serialize(roots: readonly unknown[], site: CallSite, ofSetup?: SetupCode): Uint8Array {
    return this.#capture(roots, () => site, ofSetup === undefined ? {} : { ofSetup }).bytes;
  }

  /** Serializes values only to compare them, so that the broadcasts which they use are not kept alive. */
  serializeUnsent(roots: readonly unknown[], site: CallSite): Uint8Array {
    return this.#capture(roots, () => site, { broadcasts: [] }).bytes;
  }

  /**
   * Serializes a job's closures into an envelope, which lasts until the driver releases it. Large captured values become
   * separate blocks. These blocks, and the broadcasts that the closures use, live as long as the envelope.
   */
  addEnvelope(roots: readonly unknown[], siteOf: SiteOf): JobEnvelope {
    const held: number[] = [];
    const broadcasts: object[] = [];
    let heldBytes = 0;
    const storeAsBlock = (bytes: Uint8Array): number | undefined => {
      const id = this.#largeValues.hold(bytes);
      if (id === undefined) return undefined;
      held.push(id);
      heldBytes += bytes.length;
      return id;
    };
    try {
      const captured = this.#capture(roots, siteOf, { storeAsBlock, broadcasts });
      const { bytes, classes, hasAccumulator } = captured;
      const infos = captured.describeRoots();
      this.#report(captured, siteOf, bytes.length + heldBytes);
      const id = this.#parts.driver.addEnvelope(bytes, () => {
        broadcasts.length = 0;
        this.#largeValues.release(held);
      });
      return { id, bytes, roots: infos, classes, hasAccumulator };
    } catch (error) {
      this.#largeValues.release(held);
      throw error;
    }
  }

  #report({ describeClosures }: CapturedEnvelope, siteOf: SiteOf, totalBytes: number): void {
    const { events, observers } = this.#parts.driver;
    if (observers.recordsDetails) {
      for (const { root, largestData: _, ...closure } of describeClosures())
        events.append({ kind: "closureCaptured", site: String(siteOf(root)), ...closure });
    }
    if (totalBytes < LARGE_CLOSURE_BYTES) return;
    for (const closure of describeClosures()) {
      const advice = largeClosureAdvice(closure, String(siteOf(closure.root)));
      if (advice !== undefined) observers.advise(advice);
    }
  }

  /** Called when the classes of rows could not be captured again. */
  warnOfEarlierClasses({ message }: VolleyError): void {
    this.#parts.driver.observers.warnings.once(
      "STALE_VARIABLES",
      `the methods of rows keep the variables of an earlier action, because ${message}`,
    );
  }

  #capture(
    roots: readonly unknown[],
    siteOf: SiteOf,
    options: CaptureOptions,
  ): CapturedEnvelope & { hasAccumulator: boolean } {
    const { driver, optimizations } = this.#parts;
    const { warnings } = driver.observers;
    const { storeAsBlock = () => undefined, broadcasts = this.#pinnedBroadcasts, ofSetup } = options;
    let usesSetup = false;
    let hasAccumulator = false;
    const captured = captureEnvelope(roots, {
      describe: (root) => {
        const site = siteOf(root);
        return { operator: site.operator, ...site.place };
      },
      known: (value) => {
        const name = this.setups.nameOf(value);
        usesSetup ||= name !== undefined;
        return registeredNameOf(value) ?? name;
      },
      warnOnce: (code, subject, message) => warnings.once(code, message, subject),
      setups: ofSetup ?? this.setups.code(),
      isSetup: ofSetup !== undefined,
      unconfiguredPackages: driver.config.unconfiguredPackages,
      handle: (value) => {
        const handle = this.#handle(value, broadcasts);
        hasAccumulator ||= handle?.type === "accumulator";
        // The value of a broadcast is captured by itself, so any broadcast may be the one that has it.
        hasAccumulator ||= handle?.type === "broadcast" && this.#hasBroadcastAccumulator;
        return handle;
      },
      classId: (constructor) => this.classes.idOfCaptured(constructor),
      packageId: (directory) => this.classes.idOfPackage(directory),
      storeAsBlock,
      rewritesSpread: optimizations.has("spreadRewrite"),
    });
    for (const type of captured.classes) this.classes.own.add(type);
    driver.config.cluster?.captured(captured.bytes);
    if (usesSetup && ofSetup === undefined) this.setups.warnOfChanges();
    for (const { code, message, place, variable } of captured.warnings) {
      const at = `${place.file}:${place.line}`;
      warnings.once(code, `${message} (${at})`, `${at} ${variable}`);
    }
    this.#hasBroadcastAccumulator ||= hasAccumulator && siteOf(0).operator === "broadcast";
    this.#hasSetupAccumulator ||= hasAccumulator && ofSetup !== undefined;
    return { ...captured, hasAccumulator: hasAccumulator || (usesSetup && this.#hasSetupAccumulator) };
  }

  /** Returns the serialized handle for a captured object, if it has one. Throws for RDDs, contexts and sessions. */
  #handle(value: object, broadcasts: object[]): { readonly type: string; readonly data: unknown } | undefined {
    if (value instanceof RDD || this.#parts.isContext(value) || driverOnlyNames.has(value)) {
      const what = value instanceof RDD ? "an RDD" : (driverOnlyNames.get(value) ?? "the VolleyContext");
      throw new VolleyError(
        "CONTEXT_IN_CLOSURE",
        `${what} is used inside a function that runs on executors, where there is none; use join, or collect first and broadcast what was collected`,
      );
    }
    return this.shared.handle(value, broadcasts);
  }
}
