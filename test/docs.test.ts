import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { generatedDocs } from "../scripts/gen-docs.ts";
import { listRepositoryFiles } from "../scripts/tidy/source-file.ts";
import { ROOT } from "../scripts/tidy.ts";

describe("docs", () => {
  for (const [path, text] of generatedDocs()) {
    it(`${path} is up to date (npm run docs regenerates it)`, () => {
      expect(readFileSync(join(ROOT, path), "utf8")).toBe(text);
    });
  }

  it("name only files that exist", () => {
    const broken: string[] = [];
    for (const page of listRepositoryFiles(ROOT).filter((path) => path.endsWith(".md"))) {
      for (const [, target] of readFileSync(join(ROOT, page), "utf8").matchAll(
        /\]\((?!https?:|#|mailto:)([^)#\s]+)/g,
      )) {
        if (target !== undefined && !existsSync(join(ROOT, dirname(page), target))) broken.push(`${page} -> ${target}`);
      }
    }
    expect(broken).toEqual([]);
  });

  it("the pages on reliability name tests that exist", () => {
    const tests = listRepositoryFiles(ROOT).filter((path) => path.endsWith(".test.ts"));
    const named: string[] = [];
    for (const [, words = ""] of readFileSync(join(ROOT, "docs/reliability.md"), "utf8").matchAll(
      /`(?:\w+=\S+ )?npm test -- ([^`]+)`/g,
    ))
      named.push(...words.split(" "));
    for (const row of readFileSync(join(ROOT, "docs/faults.md"), "utf8").matchAll(/^\|.*\| (.*) \|$/gm))
      for (const [, word = ""] of row[1]!.matchAll(/`([^`]+)`/g))
        if (!word.startsWith("npm run ")) named.push(word);
    expect(named.length).toBeGreaterThan(100);
    expect(named.filter((word) => !tests.some((path) => path.includes(word)))).toEqual([]);
  });

  it("HACKING.md names every command, and no other", () => {
    const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
      scripts: Record<string, string>;
    };
    const page = readFileSync(join(ROOT, "docs/HACKING.md"), "utf8");
    const named = [...page.matchAll(/^\| `npm (?:run )?([\w:-]+)`/gm)].map((match) => match[1] ?? "");
    expect(named.sort()).toEqual(Object.keys(scripts).sort());
  });

  it("ARCHITECTURE.md's table of folders names every folder of code", () => {
    const page = readFileSync(join(ROOT, "docs/ARCHITECTURE.md"), "utf8");
    const folders = new Set<string>();
    for (const path of listRepositoryFiles(ROOT)) {
      const folder = /^(?:packages\/\w+\/src\/(?:[\w-]+\/)?|test\/[\w-]+\/)(?=[^/]+\.test\.ts$|.*\.ts$)/.exec(
        path,
      )?.[0];
      if (folder !== undefined && !/\/(?:testing|testdata|kit|fixtures)\/$/.test(folder)) folders.add(folder);
    }
    expect(folders.size).toBeGreaterThan(25);
    expect([...folders].filter((folder) => !page.includes(`\`${folder}\``))).toEqual([]);
  });

  it("ARCHITECTURE.md's table names folders and files that exist", () => {
    const page = readFileSync(join(ROOT, "docs/ARCHITECTURE.md"), "utf8");
    const named = [...page.matchAll(/`((?:packages|examples|test|scripts|bench|docs)\/[\w./-]*)`/g)].map(
      (match) => match[1] ?? "",
    );
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });
});
