/**
 * Copies the pages of the site from the repository. The pages link to files outside docs/, which works on GitHub. On the
 * site, a Markdown file or an example becomes a page too, and any other link leads to the repository or is plain text.
 */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { globSync } from "tinyglobby";
import { rewriteLinks } from "../markdown-links.mjs";
import { IDENTITY, repositoryUrl } from "../release/identity.mjs";
import { ROOT } from "../workspace.mjs";

/** Returns the path on the site of a file of the repository, or undefined if it is not part of the site. */
function sitePathOf(path: string): string | undefined {
  if (path === "README.md") return "overview.md";
  if (/^docs\/.*\.(?:md|png|svg)$/.test(path)) return path.slice("docs/".length);
  if (/^examples\/.*\.ts$/.test(path)) return `${path.slice(0, -".ts".length)}.md`;
  return /^(?:[A-Z]+|(?:examples|bench|test)\/.*)\.md$/.test(path) ? path : undefined;
}

export function collectPages(directory: string): void {
  const pending = new Set(["README.md", ...globSync("docs/**/*.md", { cwd: ROOT, ignore: ["docs/node_modules"] })]);
  for (const path of pending) {
    const destination = join(directory, sitePathOf(path)!);
    mkdirSync(dirname(destination), { recursive: true });
    if (!/\.(?:md|ts)$/.test(path)) {
      cpSync(join(ROOT, path), destination);
      continue;
    }
    const text = readFileSync(join(ROOT, path), "utf8");
    const page = path.endsWith(".ts") ? `# ${path}\n\n\`\`\`\`ts\n${text}\`\`\`\`\n` : text;
    const linked = rewriteLinks(page, (link, isImage) => {
      const target = posix.join(posix.dirname(path), link);
      const onSite = sitePathOf(target);
      if (onSite === undefined) return repositoryUrl(IDENTITY, "main", target, isImage);
      pending.add(target);
      return `./${posix.relative(posix.dirname(sitePathOf(path)!), onSite)}`;
    });
    writeFileSync(destination, linked);
  }
  writeFileSync(join(directory, "index.md"), homePage(readFileSync(join(directory, "overview.md"), "utf8")));
  cpSync(join(ROOT, "docs/images/logo.svg"), join(directory, "public/logo.svg"));
}

/** The home page is made of the README's parts, so that its program is tested and its figures are current. */
function homePage(readme: string): string {
  const part = (pattern: string) => {
    const text = new RegExp(pattern, "ms").exec(readme)?.[0];
    if (text === undefined) throw new Error(`The README has nothing that matches ${pattern}`);
    return text;
  };
  return [
    readFileSync(join(ROOT, "docs/.vitepress/home.md"), "utf8"),
    `## A first program\n\n${part("^```ts.*?^```text output.*?^```\n")}`,
    ...["Install", "When to use it", "Speed", "Features", "Limits"].map((title) => part(`^## ${title}\n.*?(?=^## )`)),
  ].join("\n");
}
