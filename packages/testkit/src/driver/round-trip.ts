/** Captures and deserializes closures in one process, with a host like that of a slot. */

import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import vm from "node:vm";
import { captureEnvelope } from "@volley/capture/internal/capture.js";
import { withInspector } from "@volley/capture/internal/inspector/inspector.js";
import { scriptPath } from "@volley/capture/internal/inspector/scripts.js";
import { type Envelope, openEnvelope } from "@volley/engine/closure/deserialize.js";
import type { CaptureOptions, DeserializeHost } from "@volley/engine/closure/types.js";

export function captureOptions(changes: Partial<CaptureOptions> = {}): CaptureOptions {
  const classes = new Map<Function, number>();
  return {
    describe: () => ({ operator: "map", file: "script.ts", line: 1, column: 1 }),
    known: () => undefined,
    handle: () => undefined,
    classId: (constructor) => {
      if (!classes.has(constructor)) classes.set(constructor, classes.size);
      return classes.get(constructor) as number;
    },
    ...changes,
  };
}

export function deserializeHost(changes: Partial<DeserializeHost> = {}): DeserializeHost {
  const requireFrom = (file: string) => createRequire(scriptPath(file) || `${process.cwd()}/script.js`);
  return {
    known: (name) => {
      throw new Error(`${name} is not known here`);
    },
    handle: (_type, data) => data as object,
    requireFrom,
    importFrom: (file) => (specifier, options) =>
      import(specifier.startsWith(".") ? new URL(specifier, pathToFileURL(scriptPath(file))).href : specifier, options),
    resolveFrom: (file) => (specifier) => new URL(specifier, pathToFileURL(scriptPath(file))).href,
    compile: (text, filename, lineOffset, columnOffset) =>
      new vm.Script(text, { filename, lineOffset, columnOffset }).runInThisContext(),
    variableOf: (fn, name) =>
      withInspector((inspector) => inspector.functionSnapshot(fn)).scopes.find(({ object }) => name in object)?.object[
        name
      ],
    registerClass: () => undefined,
    registerPackage: () => undefined,
    ...changes,
  };
}

export function envelopeOf(roots: readonly unknown[], options = captureOptions()): Envelope {
  return openEnvelope(captureEnvelope(roots, options).bytes);
}

/** Captures `root` and returns its deserialized copy. */
export function captureRoundTrip<T>(root: T): T {
  return envelopeOf([root]).deserialize([0], deserializeHost())[0] as T;
}
