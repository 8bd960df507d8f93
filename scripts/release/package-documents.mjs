/** Writes the documents that the package ships: its README, the guide as Markdown, and `llms.txt`. */
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { globSync } from "tinyglobby";
import { rewriteLinks } from "../markdown-links.mjs";
import { ROOT, readJson, VERSION } from "../workspace.mjs";
import { repositoryUrl, withIdentity } from "./identity.mjs";

const SECTIONS = { guide: "Guide", libraries: "Libraries", recipes: "Recipes", clusters: "Clusters" };
const read = (path) => readFileSync(join(ROOT, path), "utf8");
const filesIn = (section) => globSync(`docs/${section}/*`, { cwd: ROOT }).sort();

export function writePackageDocuments(directory, identity) {
  const guide = [...Object.keys(SECTIONS), "images"].flatMap(filesIn);
  const shipped = ["LICENSE", "NOTICE", "README.md", "SECURITY.md", "CHANGELOG.md", ...guide];
  rmSync(join(directory, "docs"), { recursive: true, force: true });
  for (const path of shipped) {
    const destination = join(directory, path);
    mkdirSync(dirname(destination), { recursive: true });
    if (path.endsWith(".md")) writeFileSync(destination, packagedPage(path, shipped, identity));
    else copyFileSync(join(ROOT, path), destination);
  }
  writeFileSync(join(directory, "llms.txt"), indexOfPages());
}

function packagedPage(path, shipped, identity) {
  return rewriteLinks(withIdentity(read(path), identity), (link, isImage) => {
    const target = posix.join(posix.dirname(path), link);
    const local = shipped.includes(target) ? link : undefined;
    const remote = repositoryUrl(identity, `v${VERSION}`, target, isImage);
    // A registry shows the README without the other files.
    return path === "README.md" ? (remote ?? local) : (local ?? remote);
  });
}

/** The format is that of llmstxt.org. */
function indexOfPages() {
  const entry = (path) => {
    const [title, ...headings] = Array.from(read(path).matchAll(/(?:^#|\n##) (.*)/g), (match) => match[1]);
    return `- [${title}](${path})${headings.length > 0 ? `: ${headings.join("; ")}` : ""}\n`;
  };
  const sections = Object.entries(SECTIONS).map(
    ([name, title]) => `## ${title}\n\n${filesIn(name).map(entry).join("")}`,
  );
  return `# Volley

> ${readJson("packages/volley/package.json").description}

Transformations are lazy, and actions return promises. Pairs are \`[key, value]\` arrays. Functions run on executors, so create
clients with \`vc.setup\`, and pass asynchronous functions to \`mapAsync\`. SQL is in DuckDB's dialect.

${sections.join("\n")}`;
}
