import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it, onTestFinished } from "vitest";
import { VERSION } from "../workspace.mjs";
import { type Identity, identityProblems, installSpecifier, publishedManifest } from "./identity.mjs";
import { writePackageDocuments } from "./package-documents.mjs";

const UNSET = { packageName: null, repository: null, securityContact: null };
const SET = { packageName: "@a/b", repository: "https://example.invalid/a/b", securityContact: "a@example.invalid" };

function documentsOf(identity: Identity): string {
  const directory = mkdtempSync(join(tmpdir(), "volley-documents-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writePackageDocuments(directory, identity);
  return directory;
}

const relativeLinks = (path: string) => readFileSync(path, "utf8").match(/(?<=\]\()(?!https?:|#)[^)#\s]+/g) ?? [];

it.each(Object.keys(SET))("a release needs %s", (field) => {
  expect(identityProblems(SET)).toEqual([]);
  for (const value of [null, "", "TO DO"])
    expect(identityProblems({ ...SET, [field]: value })).toEqual([expect.stringContaining(field)]);
});

it.each([
  ["1.0.0", "latest", "volley@npm:@a/b"],
  ["1.0.0-rc.1", "next", "volley@npm:@a/b@next"],
])("%s is published as %s", (version, tag, specifier) => {
  expect(publishedManifest({ version, devDependencies: {} }, SET)).toMatchObject({
    name: "@a/b",
    publishConfig: { tag },
  });
  expect(installSpecifier(SET, version)).toBe(specifier);
});

it.each([SET, UNSET])("no shipped page links to a missing file, with the repository $repository", (identity) => {
  const pages = globSync(["**/*.md", "llms.txt"], { cwd: documentsOf(identity), absolute: true });
  const targets = pages.flatMap((page) => relativeLinks(page).map((link) => join(dirname(page), link)));
  expect(targets.length).toBeGreaterThan(100);
  expect(targets.filter((target) => !existsSync(target))).toEqual([]);
});

it("the published README and SECURITY.md state the name, the repository and the contact", () => {
  const directory = documentsOf(SET);
  const readme = readFileSync(join(directory, "README.md"), "utf8");
  expect(relativeLinks(join(directory, "README.md"))).toEqual([]);
  expect(readme).toContain(`${SET.repository}/raw/v${VERSION}/docs/images/speed.svg`);
  expect(readme).toContain("--package volley@npm:@a/b");
  expect(readFileSync(join(directory, "SECURITY.md"), "utf8")).toContain(SET.securityContact);
});
