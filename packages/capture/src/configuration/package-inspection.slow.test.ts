import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { captureOptions, captureRoundTrip } from "@volley/testkit/driver/round-trip.js";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { captureEnvelope } from "../capture.js";
import { Inspector } from "../inspector/inspector.js";

/** A typical number of exports for a large package. */
const EXPORTS = 150;

const FILES: Readonly<Record<string, string>> = {
  // An unexported class alongside many exported functions.
  "many/index.js": `
    class Inner { constructor(n) { this.n = n; } twice() { return this.n * 2; } }
    exports.make = (n) => new Inner(n);
    exports.isInner = (value) => value instanceof Inner;
    ${Array.from({ length: EXPORTS }, (_, index) => `exports.f${index} = () => ${index};`).join("\n")}`,
  "hidden/index.js": `exports.Hidden = class Hidden { #n = 3; get n() { return this.#n; } };`,
  // Classes whose members another file adds on first use.
  "finished/members.js": `
    exports.finish = (prototype, names) => {
      for (const name of names) Object.defineProperty(prototype, name, { configurable: true, get() { return name + this.n; } });
    };`,
  "finished/index.js": `
    const { finish } = require("./members.js");
    const names = Array.from({ length: 20 }, (_, index) => "m" + index);
    const kinds = {};
    for (const kind of ["A", "B", "C", "D"]) {
      kinds[kind] = function Kind(n) { this.n = n; if (!("m0" in Kind.prototype)) finish(Kind.prototype, names); };
      exports[kind] = kinds[kind];
    }`,
};

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "volley-looks-"));
  for (const [name, text] of Object.entries(FILES)) {
    const path = join(directory, "node_modules", name);
    mkdirSync(join(path, ".."), { recursive: true });
    writeFileSync(path, text);
  }
});

afterAll(() => rmSync(directory, { recursive: true }));

/** Returns the functions that a capture inspected, and how many times the capture started. */
function recordInspections(root: unknown): { readonly looks: readonly Function[]; readonly runs: number } {
  const look = vi.spyOn(Inspector.prototype, "functionSnapshot");
  const open = vi.spyOn(Inspector, "open");
  const lookAtMany = vi.spyOn(Inspector.prototype, "functionSnapshots");
  try {
    captureEnvelope([root], captureOptions());
    const looks = [...look.mock.calls, ...lookAtMany.mock.calls].flatMap(([fns]) => fns);
    return { looks, runs: open.mock.calls.length };
  } finally {
    look.mockRestore();
    lookAtMany.mockRestore();
    open.mockRestore();
  }
}

it("finds an unexported class without inspecting all of the package's exports", () => {
  const { make, isInner } = createRequire(join(directory, "script.js"))("many") as {
    make: (n: number) => { twice: () => number };
    isInner: (value: unknown) => boolean;
  };
  const inner = make(4);
  expect(recordInspections(() => inner.twice()).looks.length).toBeLessThan(12);
  expect(captureRoundTrip(() => [inner.twice(), isInner(inner)])()).toEqual([8, true]);
});

it("serializes lazily initialized classes by value without restarting the capture", () => {
  type Kind = new (n: number) => Readonly<Record<string, string>>;
  const kinds = createRequire(join(directory, "script.js"))("finished") as Readonly<Record<string, Kind>>;
  const made = ["A", "B", "C", "D"].map((kind, index) => new kinds[kind]!(index));
  expect(recordInspections(() => made.map(({ m1 }) => m1)).runs).toBe(1);
  expect(captureRoundTrip(() => made.map(({ m1 }) => m1))()).toEqual(["m10", "m11", "m12", "m13"]);
});

it("does not inspect the user's function again when a capture restarts to serialize a package by value", () => {
  const { Hidden } = createRequire(join(directory, "script.js"))("hidden") as { Hidden: new () => { n: number } };
  const hidden = new Hidden();
  const readN = () => hidden.n;
  const { looks, runs } = recordInspections(readN);
  expect(runs).toBeGreaterThan(1);
  expect(looks.filter((fn) => fn === readN)).toHaveLength(1);
  expect(captureRoundTrip(readN)()).toBe(3);
});

it("inspects only a few of a bundle's hundreds of functions on the next capture", () => {
  const path = join(directory, "bundle.js");
  writeFileSync(path, `const made = (n) => () => n; exports.all = Array.from({ length: 300 }, (_, n) => made(n));`);
  const { all } = createRequire(path)(path) as { all: (() => number)[] };
  const lastOf = () => all.at(-1)?.();
  expect(recordInspections(lastOf).looks.length).toBeGreaterThan(300);
  expect(recordInspections(lastOf).looks.length).toBeLessThan(100);
  expect(captureRoundTrip(lastOf)()).toBe(299);
});

it("detects shared variables from a function declared in the same scope, without evaluating in a frame", () => {
  const counter = () => {
    let n = 0;
    function up() {
      n++;
    }
    return { up: () => up(), read: () => n };
  };
  const ask = vi.spyOn(Inspector.prototype, "evaluateInFrame");
  const [one, other] = captureRoundTrip([counter(), counter()] as const);
  expect(ask).not.toHaveBeenCalled();
  ask.mockRestore();
  one.up();
  one.up();
  other.up();
  expect([one.read(), other.read()]).toEqual([2, 1]);
});
