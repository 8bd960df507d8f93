import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { findDeadLinks } from "../../scripts/site/dead-links.ts";
import { temporaryDirectory } from "../kit/marker-files.ts";

it("the link check finds a missing page and a missing heading", () => {
  const site = temporaryDirectory();
  mkdirSync(join(site, "guide"));
  writeFileSync(join(site, "index.html"), '<h1 id="top"></h1>');
  writeFileSync(
    join(site, "guide/a.html"),
    ["/v/#top", "../#gone", "b.html", "/"].map((link) => `<a href="${link}">`).join(""),
  );
  expect(findDeadLinks(site, "/v/")).toEqual(["../#gone", "b.html", "/"].map((link) => `guide/a.html -> ${link}`));
});
