/** The short part of the guide's tests. guide.long.test.ts runs the other pages, and published-types.test.ts checks the types. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { blocksOf, FAST_PAGES, guideBlocks, matchesStated, programsOf } from "./guide.ts";
import { expectStatedOutput, GuideProject } from "./guide-project.ts";

const blocks = guideBlocks();

for (const program of programsOf(blocks).filter(({ page }) => FAST_PAGES.includes(page))) {
  it(`${program.name} prints the stated output`, async () => {
    expectStatedOutput(program, await new GuideProject().run(program.source).ended);
  });
}

for (const { page, line, marks, text } of blocks.filter(({ marks }) => "excerpt" in marks)) {
  it(`${page}:${line} is an excerpt of ${marks.excerpt}`, () => {
    const unindent = (code: string) => code.replaceAll(/^ +/gm, "");
    expect(unindent(readFileSync(join(ROOT, marks.excerpt!), "utf8"))).toContain(unindent(text));
  });
}

describe("reading a page", () => {
  it("joins blocks into programs, keeps line numbers, and collects the stated output in order", () => {
    const markdown = `~~~ts
import { a } from "volley"; // not output
console.log(a); // 1
~~~
~~~text output
table
~~~
- A list:
  ~~~js
  console.log("https://b");
  // 2
  // 3
  ~~~
~~~ts excerpt=file.ts
skipped
~~~
~~~ts setup=s3
last();
~~~`.replaceAll("~", "`");
    const [first, second, ...others] = programsOf(blocksOf("page.md", markdown));
    expect(first!.source.split("\n").indexOf('console.log("https://b");') + 1).toBe(10);
    expect(first!.stated.map((text) => text.trim())).toEqual(["1", "table", "2\n3"]);
    expect(second).toMatchObject({ name: "page.md:17", setup: "s3", stated: [] });
    expect(others).toEqual([]);
  });

  it.each([
    { output: "[\n  1,\n  2\n]\n", stated: ["[ 1, 2 ]"], matches: true },
    { output: "0.9712\ndone\n", stated: ["0.97...", "done"], matches: true },
    { output: "0x97\n", stated: ["0.97..."], matches: false },
    { output: "10\n", stated: ["1"], matches: false },
    { output: "1\n2\n", stated: ["2", "1"], matches: false },
    { output: "1\n", stated: [], matches: false },
  ])("compares $output with $stated", ({ output, stated, matches }) => {
    expect(matchesStated(output, stated)).toBe(matches);
  });
});
