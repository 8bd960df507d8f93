/**
 * `npm run docs site [-- DIRECTORY]`: builds the documentation site with VitePress, by default into docs/.vitepress/dist,
 * and fails if a link is dead. `SITE_BASE` is the path at which the site will be served, such as `/volley/`.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { apiItems, convert } from "../api-reference/model.ts";
import { referencePages } from "../api-reference/reference-pages.ts";
import { ROOT } from "../workspace.mjs";
import { findDeadLinks } from "./dead-links.ts";
import { collectPages } from "./pages.ts";

const DOCS = join(ROOT, "docs");
const output = resolve(process.argv[2] ?? join(DOCS, ".vitepress/dist"));
const base = process.env["SITE_BASE"] ?? "/";

installGenerator();
const sources = join(DOCS, ".vitepress/pages");
rmSync(sources, { recursive: true, force: true });
collectPages(sources);
const { app, project } = await convert();
app.validate(project);
await app.outputs.writeOutput({ name: "markdown", path: join(sources, "api") }, project);
mkdirSync(join(sources, "reference"));
for (const [path, text] of referencePages(await apiItems(project)))
  writeFileSync(join(sources, path), escapeTags(text));

const vitepress = join(DOCS, "node_modules/vitepress/bin/vitepress.js");
const env = { ...process.env, NODE_ENV: "production" };
execFileSync(process.execPath, [vitepress, "build", DOCS, "--outDir", output, "--base", base], {
  stdio: "inherit",
  env,
});
rmSync(sources, { recursive: true });

const dead = findDeadLinks(output, base);
for (const link of dead) console.error(`dead link: ${link}`);
if (dead.length > 0 || app.logger.hasErrors() || app.logger.hasWarnings()) process.exitCode = 1;
else console.log(`wrote ${output}. To see it, run: npm --prefix docs run preview`);

/** VitePress would read the `<string>` of a type such as "array<string>" as an element, unless it is in code. */
function escapeTags(markdown: string): string {
  return markdown.replaceAll(/`[^`\n]*`|<(?!br>)/g, (text) => (text === "<" ? "&lt;" : text));
}

/** VitePress is not a dependency of the workspaces, so that `npm start` does not have to install it. */
function installGenerator(): void {
  const lock = join(DOCS, "package-lock.json");
  const stamp = join(DOCS, "node_modules/.installed-lock.json");
  if (existsSync(stamp) && readFileSync(stamp).equals(readFileSync(lock))) return;
  execFileSync("npm", ["ci", "--prefix", DOCS], { cwd: DOCS, stdio: "inherit", shell: process.platform === "win32" });
  cpSync(lock, stamp);
}
