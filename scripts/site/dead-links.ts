import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";

/**
 * Returns the links and images of a built site whose file or heading does not exist. Links to other sites are not
 * followed, and TypeDoc checks those within the API reference.
 */
export function findDeadLinks(site: string, base: string): string[] {
  const dead: string[] = [];
  const pages = new Map<string, string>();
  const read = (path: string) => pages.get(path) ?? pages.set(path, readFileSync(join(site, path), "utf8")).get(path)!;
  for (const page of globSync("**/*.html", { cwd: site, ignore: ["api"] })) {
    for (const [, link] of read(page).matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^"]+)"/g)) {
      const url = new URL(link!, `http://site${base}${page}`);
      if (url.host !== "site") continue;
      const path = decodeURIComponent(url.pathname)
        .slice(base.length)
        .replace(/(?<=^|\/)$/, "index.html");
      const id = decodeURIComponent(url.hash.slice(1));
      const exists = url.pathname.startsWith(base) && existsSync(join(site, path));
      if (!exists || (id !== "" && !read(path).includes(`id="${id}"`))) dead.push(`${page} -> ${link}`);
    }
  }
  return [...new Set(dead)];
}
