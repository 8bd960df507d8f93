/** Generates the site's list of all methods from the first sentence of each method's doc comment. */

import type { ApiItem } from "./model.ts";

/** The classes that are listed, with the name of a variable that holds one. */
const SECTIONS = [
  { title: "Creating RDDs and managing the context", owner: "VolleyContext", variable: "vc" },
  { title: "RDD", owner: "RDD", variable: "rdd" },
  { title: "Creating DataFrames", owner: "SqlSession", variable: "session" },
  { title: "Reading files as DataFrames", owner: "DataFrameReader", variable: "session.read" },
  { title: "DataFrame", owner: "DataFrame", variable: "df" },
  { title: "Grouped DataFrames", owner: "GroupedData", variable: "grouped" },
  { title: "Saving DataFrames", owner: "DataFrameWriter", variable: "df.write" },
];

/**
 * Returns the address of a listed method, such as `df.write.csv`, in the API reference.
 *
 * @public The configuration of the site imports it.
 */
export function referencePathOf(name: string): string | undefined {
  const receiver = name.slice(0, name.lastIndexOf("."));
  const method = name.slice(name.lastIndexOf(".") + 1);
  const section = SECTIONS.find(({ owner, variable }) => receiver === owner || receiver === variable);
  const module = section?.owner === "VolleyContext" || section?.owner === "RDD" ? "volley" : "volley/sql";
  return section && `${module}/classes/${section.owner}.html#${method.toLowerCase()}`;
}

export function methodsPage(items: readonly ApiItem[]): string {
  const sections = SECTIONS.map(({ title, owner, variable }) => {
    const methods = items.filter(
      ({ name, kind }) => kind === "method" && name.startsWith(`${owner}.`) && !name.includes("["),
    );
    if (methods.length === 0) throw new Error(`${owner} has no methods; update ${import.meta.filename}`);
    const rows = methods
      .map(({ name, summary, isStatic }) => {
        const method = name.slice(owner.length + 1);
        return `| \`${isStatic ? owner : variable}.${method}\` | ${firstSentence(summary).replaceAll("|", "\\|")} |`;
      })
      .sort((a, b) => a.localeCompare(b, "en"));
    return `## ${title}\n\n| Method | Description |\n| --- | --- |\n${rows.join("\n")}\n`;
  });
  return `# All methods

Every method of RDDs and DataFrames, in one line each. Your editor and the API reference show the options, the errors and an example.

${sections.join("\n")}`;
}

/** A period inside code or before a lower-case word, as in "e.g. this", does not end a sentence. */
function firstSentence(summary: string): string {
  const text = summary.trim().replaceAll(/\s+/g, " ");
  return /^(?:`[^`]*`|[^`])*?\.(?= [A-Z`]|$)/.exec(text)?.[0] ?? text;
}
