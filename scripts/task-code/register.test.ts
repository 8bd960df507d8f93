import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { registrationOf } from "./register.mjs";

const directory = mkdtempSync(join(tmpdir(), "volley-task-code-"));
mkdirSync(join(directory, "src/deep"), { recursive: true });
afterAll(() => rmSync(directory, { recursive: true }));

function registration(file: string, source: string): string | undefined {
  writeFileSync(join(directory, file), source);
  return registrationOf(join(directory, file), new Map([["sample", join(directory, "src")]]));
}

it("registers declarations and exports, but not types, variables or aliases", () => {
  const source = `
    import { imported, unexported } from "./a.js";
    export { imported };
    export { other as renamed, type Shape } from "./b.js";
    export type { Size } from "./b.js";
    declare const ambient: object;
    interface Row {}
    export function overloaded(x: number): void;
    export function overloaded(x: unknown) { const nested = () => x; }
    function* hidden() {}
    abstract class Base {}
    const TABLE = { a: 1 } as const, arrow = () => 1;
    const hasOwn = Object.hasOwn as never;
    let state = {};`;
  const names = [...registration("src/deep/file.ts", source)!.matchAll(/(\w+): /g)].map(([, name]) => name);
  expect(names).toEqual(["imported", "renamed", "overloaded", "hidden", "Base", "TABLE", "arrow"]);
});

it("names a value by its library and file", () => {
  expect(registration("src/deep/file.ts", "function f() {}")).toContain(`("sample", "deep/file", { f: f })`);
});

it.each(["src/file.test.ts", "src-other.ts"])("leaves %s unchanged", (file) => {
  expect(registration(file, "export function f() {}")).toBeUndefined();
});
