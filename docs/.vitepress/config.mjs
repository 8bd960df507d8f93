/** The documentation site. `npm run docs site` copies its pages to `pages/` first; see scripts/site. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { referencePathOf } from "../../scripts/api-reference/methods-page.ts";
import { PUBLIC_LIBRARIES } from "../../scripts/workspace.mjs";

const PAGES = join(import.meta.dirname, "pages");
/** A row of the list of all methods. */
const METHOD_ROW = /^\| `([\w.]+)` \| (.*) \|$/gm;

const SECTIONS = {
  Start: [
    "overview",
    "guide/README",
    "guide/getting-started",
    "guide/from-a-loop",
    "guide/summaries",
    "guide/from-spark",
    "guide/spark-differences",
    "guide/troubleshooting",
    "guide/known-issues",
    "guide/platforms",
    "guide/cli",
    "guide/notebooks",
    "examples/README",
  ],
  Recipes: ["slow-function", "daily-table", "nightly-job", "port-a-pyspark-job", "debezium-to-postgres"].map(
    (name) => `recipes/${name}`,
  ),
  "Write functions": [
    "closures",
    "rows",
    "shared-variables",
    "tasks",
    "calls",
    "servers",
    "deploying",
    "testing",
    "debugging",
  ].map((name) => `guide/${name}`),
  "Read and write data": [
    ...[
      "files",
      "formats",
      "formats-reference",
      "saving",
      "delta-lake",
      "delta-reference",
      "warehouse",
      "delta-pipelines",
      "iceberg",
      "schemas",
      "storage",
      "arrow",
      "other-sources",
    ].map((name) => `guide/${name}`),
    "libraries/postgres",
  ],
  Libraries: [
    "sql",
    "sql-reference",
    "spark-sql",
    "spark-functions",
    "streaming",
    "streaming-reference",
    "streaming-operations",
    "ml",
    "ml-reference",
    "ml-similarity",
    "graph",
    "mapreduce",
    "consensus",
    "extending",
  ].map((name) => `libraries/${name}`),
  Clusters: ["cluster", "kubernetes", "spark-cluster", "slurm", "standalone"].map((name) => `clusters/${name}`),
  "Make it faster": ["tuning", "caching", "shuffle-and-memory", "web-ui", "monitoring"].map((name) => `guide/${name}`),
  Reference: [
    ...["methods", "formats", "delta", "sql", "streaming", "ml"].map((name) => `reference/${name}`),
    "guide/CONFIG",
    "guide/limits",
    "guide/ERRORS",
    "guide/WARNINGS",
    "guide/releases",
    "CHANGELOG",
    "guide/upgrading-from-a-build",
    "SECURITY",
  ],
  Contributors: ["CONTRIBUTING", ...pagesIn("internals")],
};

function pagesIn(directory) {
  const names = readdirSync(join(import.meta.dirname, "..", directory)).filter((name) => name.endsWith(".md"));
  return names.map((name) => `${directory}/${name.slice(0, -".md".length)}`);
}

/** `vitepress preview` also loads this file, but needs no sidebar, and the pages are gone by then. */
function sidebar() {
  if (!process.argv.includes("build")) return [];
  const unlisted = ["guide", "recipes", "libraries", "clusters"]
    .flatMap(pagesIn)
    .filter((page) => !Object.values(SECTIONS).flat().includes(page));
  if (unlisted.length > 0)
    throw new Error(`Add these pages to SECTIONS in ${import.meta.filename}: ${unlisted.join(", ")}`);
  const titleOf = (page) => /^# (.*)/m.exec(readFileSync(join(PAGES, `${page}.md`), "utf8"))[1].replaceAll("`", "");
  const guide = Object.entries(SECTIONS).map(([text, pages]) => ({
    text,
    collapsed: text === "Contributors",
    items: pages.map((page) => ({ text: titleOf(page), link: `/${page}` })),
  }));
  const entries = ["volley", ...PUBLIC_LIBRARIES.map((name) => `volley/${name}`)];
  return {
    "/": guide,
    "/api/": [{ text: "API reference", items: entries.map((text) => ({ text, link: `/api/${text}/` })) }],
  };
}

/** Lines of code have up to 120 characters, and the theme's column has room for about 70. On a phone, they scroll. */
const STYLE = `@media (min-width: 640px) { .vp-doc .language-ts pre code { white-space: pre-wrap; width: auto; } }
.VPHero .image-src { width: 60%; }`;

const methodId = (name) => name.toLowerCase().replaceAll(".", "-");

export default {
  title: "Volley",
  description: "A Spark-like dataflow engine for TypeScript",
  // Otherwise each of the several hundred pages would contain the list of all pages.
  metaChunk: true,
  srcDir: ".vitepress/pages",
  // scripts/site/dead-links.ts also checks headings.
  ignoreDeadLinks: true,
  head: [
    ["link", { rel: "icon", href: `${process.env.SITE_BASE ?? "/"}logo.svg` }],
    ["style", {}, STYLE],
  ],
  markdown: {
    // The pages link to headings as GitHub names them.
    anchor: {
      slugify: (text) =>
        text
          .toLowerCase()
          .replace(/[^\p{L}\p{N}_ -]/gu, "")
          .replaceAll(" ", "-"),
    },
    // Braces in the pages are text, not attributes or Vue templates.
    attrs: { disable: true },
    config(markdown) {
      const render = markdown.renderer.rules.code_inline;
      markdown.renderer.rules.code_inline = (tokens, index, options, env, self) => {
        const isMethod = env.relativePath === "reference/methods.md" && tokens.length === 1;
        const id = isMethod ? ` id="${methodId(tokens[index].content)}"` : "";
        const code = render(tokens, index, options, env, self).replace("<code", `<code v-pre${id}`);
        const reference = isMethod ? referencePathOf(tokens[index].content) : undefined;
        return reference === undefined ? code : `<a href="../api/${reference}">${code}</a>`;
      };
    },
  },
  themeConfig: {
    logo: "/logo.svg",
    nav: [
      { text: "Guide", link: "/guide/getting-started" },
      { text: "Recipes", link: "/recipes/daily-table" },
      { text: "All methods", link: "/reference/methods" },
      { text: "API reference", link: "/api/" },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        detailedView: false,
        // The index has one entry per heading, so each method is indexed as if it had its own.
        _render(source, env, markdown) {
          if (/^index|^api\/|^examples\/(?!README)|^internals\/decisions/.test(env.relativePath)) return "";
          if (env.relativePath !== "reference/methods.md") return markdown.render(source, env);
          const entry = ([, name, text]) =>
            `<h2>${name}<a href="#${methodId(name)}"></a></h2><p>${markdown.utils.escapeHtml(text)}</p>`;
          return Array.from(source.matchAll(METHOD_ROW), entry).join("");
        },
      },
    },
  },
};
