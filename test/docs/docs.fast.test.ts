import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { COMMANDS } from "../../scripts/commands.mjs";
import { generatedDocs } from "../../scripts/gen-docs.ts";
import { listRepositoryFiles } from "../../scripts/repository-files.ts";
import { ROOT } from "../../scripts/workspace.mjs";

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

  it("link only to headings that exist", () => {
    const anchorsOf = (path: string) => {
      const text = readFileSync(path, "utf8").replaceAll(/^ *```.*?^ *```/gms, "");
      const headings = Array.from(text.matchAll(/^#+ (.*)/gm), ([, title]) => title!.toLowerCase());
      const ids = Array.from(text.matchAll(/<a id="(.*?)"/g), ([, id]) => id);
      return [...ids, ...headings.map((title) => title.replaceAll(/[^\p{L}\p{N}_ -]/gu, "").replaceAll(" ", "-"))];
    };
    const broken: string[] = [];
    for (const page of listRepositoryFiles(ROOT).filter((path) => path.endsWith(".md"))) {
      const links = readFileSync(join(ROOT, page), "utf8").matchAll(/\]\(([\w./-]+\.md)?#([^)\s]+)\)/g);
      for (const [link, target, anchor] of links) {
        const path = target === undefined ? join(ROOT, page) : join(ROOT, dirname(page), target);
        if (existsSync(path) && !anchorsOf(path).includes(anchor)) broken.push(`${page} -> ${link}`);
      }
    }
    expect(broken).toEqual([]);
  });

  it("the README of the examples lists every example, with its command", () => {
    const names = readdirSync(join(ROOT, "examples")).flatMap((file) =>
      file.endsWith(".ts") ? [file.slice(0, -3)] : [],
    );
    const readme = readFileSync(join(ROOT, "examples/README.md"), "utf8");
    const linked = [...readme.matchAll(/\[([\w-]+)\]\(\1\.ts\)/g)].map(([, name]) => name);
    expect(linked.sort()).toEqual([...names].sort());
    const commands = [...readme.matchAll(/^\| `npm start -- ([\w-]+)` +\| \[\1\]/gm)].map(([, name]) => name);
    expect(commands.sort()).toEqual(names.filter((name) => name !== "pagerank-wordnet").sort());
  });

  it("the pages on reliability name tests that exist", () => {
    const tests = listRepositoryFiles(ROOT).filter((path) => path.endsWith(".test.ts"));
    const named: string[] = [];
    for (const [, words = ""] of readFileSync(join(ROOT, "docs/internals/reliability.md"), "utf8").matchAll(
      /`(?:\w+=\S+ )?npm test -- ([^`]+)`/g,
    ))
      named.push(...words.split(" "));
    const tables = ["faults", "security-tests"].map((name) =>
      readFileSync(join(ROOT, `docs/internals/${name}.md`), "utf8"),
    );
    for (const row of tables.join("").matchAll(/^\|.*\| (.*) \|$/gm))
      for (const [, word = ""] of row[1]!.matchAll(/`([^`]+)`/g)) if (!word.startsWith("npm run ")) named.push(word);
    expect(named.length).toBeGreaterThan(100);
    expect(named.filter((word) => !tests.some((path) => path.includes(word)))).toEqual([]);
  });

  it("HACKING.md names every script, and no other", () => {
    const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
      scripts: Record<string, string>;
    };
    const page = readFileSync(join(ROOT, "docs/internals/HACKING.md"), "utf8");
    const named = [...page.matchAll(/^\| (`npm [^|]*)/gm)].flatMap(([, cell]) =>
      [...cell!.matchAll(/`npm (?:run )?([^`]+)`/g)].map((match) => match[1]),
    );
    expect(named.sort()).toEqual(Object.keys(scripts).sort());
  });

  it("the pages name only commands that exist", () => {
    const named = listRepositoryFiles(ROOT)
      .filter((path) => /\.(md|yml)$/.test(path))
      .flatMap((path) => [
        ...readFileSync(join(ROOT, path), "utf8").matchAll(/npm run (bench|stress|record) ([a-z][\w-]*)/g),
      ]);
    const isKnown = ([, script, name]: string[]) => String(name) in COMMANDS[script as keyof typeof COMMANDS];
    expect(named.filter((match) => !isKnown(match)).map(([text]) => text)).toEqual([]);
  });

  it("the nightly workflow runs every stress suite, with a checkout if its description asks for one", () => {
    const workflow = readFileSync(join(ROOT, ".github/workflows/nightly.yml"), "utf8");
    const namesIn = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), (match) => match[1]!).sort();
    const withCheckout = Object.entries(COMMANDS.stress)
      .flatMap(([name, { about }]) => (about.includes("Pass `-- <") ? name : []))
      .sort();
    expect(namesIn(workflow, /- suite: ([\w-]+)/g)).toEqual(withCheckout);

    const listed = execFileSync(process.execPath, [join(ROOT, "scripts/stress-all.mjs"), "--shards-of-night=1"], {
      encoding: "utf8",
    });
    const sharded = new Set(JSON.parse(listed).map(({ suite }: { suite: string }) => suite));
    expect(["all", ...sharded, ...withCheckout].sort()).toEqual(Object.keys(COMMANDS.stress).sort());
  });

  it("the READMEs name exactly the directories of code", () => {
    const rootToDirectories = new Map<string, Set<string>>();
    for (const path of listRepositoryFiles(ROOT)) {
      const [, root, directory] =
        /^(packages\/\w+)\/(src\/(?:[\w-]+\/)?).*\.tsx?$/.exec(path) ?? /^(test)\/([\w-]+\/).*\.ts$/.exec(path) ?? [];
      if (root !== undefined) rootToDirectories.set(root, (rootToDirectories.get(root) ?? new Set()).add(directory!));
    }
    expect(rootToDirectories.size).toBeGreaterThan(15);
    const problems: string[] = [];
    for (const [root, directories] of rootToDirectories) {
      const readme = readFileSync(join(ROOT, root, root === "packages/volley" ? "src" : "", "README.md"), "utf8");
      const named = [...readme.matchAll(/^\| \[?`([\w/-]+\/)`/gm)].map((match) => match[1]!);
      for (const directory of directories)
        if (directory !== "src/" && !named.includes(directory))
          problems.push(`the README of ${root} lacks ${directory}`);
      for (const directory of named)
        if (!existsSync(join(ROOT, root, directory))) problems.push(`the README of ${root} names ${directory}`);
    }
    expect(problems).toEqual([]);
  });

  it("ARCHITECTURE.md's table names directories and files that exist", () => {
    const page = readFileSync(join(ROOT, "docs/internals/ARCHITECTURE.md"), "utf8");
    const named = [...page.matchAll(/`((?:packages|examples|test|scripts|bench|docs)\/[\w./-]*)`/g)].map(
      (match) => match[1] ?? "",
    );
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });
});
