/**
 * Copies the pages of the site from the repository. The pages link to files outside docs/, which works on GitHub. On the
 * site, a Markdown file or an example becomes a page too, and any other link leads to the repository or is plain text.
 */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { globSync } from "tinyglobby";
import { repositoryUrl, rewriteLinks } from "../markdown-links.mjs";
import { ROOT } from "../workspace.mjs";

/** Returns the path on the site of a file of the repository, or undefined if it is not part of the site. */
function sitePathOf(path: string): string | undefined {
  if (path === "README.md") return "overview.md";
  if (/^docs\/.*\.(?:md|png|svg)$/.test(path)) return path.slice("docs/".length);
  if (/^examples\/.*\.ts$/.test(path)) return `${path.slice(0, -".ts".length)}.md`;
  return /^(?:[A-Z]+|(?:examples|bench|test)\/.*)\.md$/.test(path) ? path : undefined;
}

export function collectPages(directory: string): void {
  const pending = new Set([
    "README.md",
    ...globSync("docs/**/*.md", { cwd: ROOT, ignore: ["docs/{api,node_modules}"] }),
  ]);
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
      if (onSite === undefined) return repositoryUrl(target, isImage);
      pending.add(target);
      return `./${posix.relative(posix.dirname(sitePathOf(path)!), onSite)}`;
    });
    writeFileSync(destination, linked);
  }
  cpSync(join(ROOT, "docs/.vitepress/home.md"), join(directory, "index.md"));
}
