/** Lists the third-party code in the bundles: a CycloneDX software bill of materials (SBOM), and the license notices. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PATCH_NOTES } from "./patches/plugin.mjs";
import { ROOT, readJson } from "./workspace.mjs";

export const PARQUET_MODULE = "node_modules/parquet-wasm/node/parquet_wasm_bg.wasm";

const NOTICES = "scripts/notices";
/** The first bytes of a WebAssembly module, in base64 or in an array. */
const INLINE_MODULE = /AGFzbQ|\b0, ?97, ?115, ?109\b/;

const read = (path) => readFileSync(join(ROOT, path), "utf8").trim();
const directoryOf = (file) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(file)?.[1] ?? [];
const mitText = (authors) => `Copyright (c) ${authors}\n\n${read(`${NOTICES}/MIT.txt`)}`;

/**
 * Returns the packages that the given files belong to, each with the libraries that are compiled into it as `parts`.
 * Throws if a license or its text is missing, or if `notices` does not describe exactly the WebAssembly that is shipped.
 */
export function bundledPackages(files, notices = readJson(`${NOTICES}/contained.json`), isComplete = true) {
  const foreign = [...new Set(files)].filter((file) => file.includes("node_modules/"));
  const withModule = foreign.filter((file) => file.endsWith(".wasm") || INLINE_MODULE.test(read(file)));
  const compiled = new Set(withModule.flatMap(directoryOf));
  const lock = readJson("package-lock.json").packages;
  const packages = new Map();
  for (const directory of [...new Set(foreign.flatMap(directoryOf))].sort()) {
    const { name, version, license } = readJson(join(directory, "package.json"));
    if (typeof license !== "string") throw new Error(`${directory} declares no license, so it cannot be bundled`);
    const id = `${name}@${version}`;
    if (compiled.has(directory) && !(id in notices.compiled))
      throw new Error(`${id} contains WebAssembly. List the libraries in it in ${NOTICES}/contained.json`);
    const parts = [...(notices.compiled[id] ?? []).map(compiledPart), ...(name === "parquet-wasm" ? crates() : [])];
    const text = textOf(directory, notices.authors[name]);
    packages.set(id, { name, version, license, text, parts, integrity: lock[directory].integrity });
  }
  const unused = Object.keys(notices.compiled).find((id) => !packages.has(id));
  if (isComplete && unused !== undefined)
    throw new Error(`${unused} is not bundled. Remove it from ${NOTICES}/contained.json`);
  return [...packages.values()];
}

function textOf(directory, authors) {
  const files = readdirSync(join(ROOT, directory)).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
  if (files.length > 0) return files.map((file) => read(join(directory, file))).join("\n\n");
  if (authors !== undefined) return mitText(authors);
  throw new Error(`${directory} has no license text. If it is under MIT, add its authors to ${NOTICES}/contained.json`);
}

function compiledPart({ name, license, file, authors }) {
  return { name, license, type: "generic", text: file === undefined ? mitText(authors) : read(`${NOTICES}/${file}`) };
}

/** Returns the versions of the Rust libraries that a module names in its messages, by name. */
export function cratesIn(file) {
  const paths = readFileSync(join(ROOT, file), "latin1").matchAll(
    /index\.crates\.io-\w+\/([\w-]+?)-(\d+\.\d[\w.+-]+)\//g,
  );
  return new Map(Array.from(paths, ([, name, version]) => [name, version]));
}

function crates() {
  const { crates, notices } = readJson(`${NOTICES}/crates.json`);
  const recorded = crates.flatMap(({ name, version }) => (version === undefined ? [] : `${name},${version}`));
  if (String(recorded.sort()) !== String([...cratesIn(PARQUET_MODULE)].sort()))
    throw new Error(`the libraries in ${PARQUET_MODULE} have changed. Run node ${NOTICES}/record-crates.mjs`);
  return crates.map((crate) => ({
    ...crate,
    type: "cargo",
    text: crate.notices.map((at) => notices[at]).join("\n\n"),
  }));
}

export function licenseTexts(packages) {
  const section = ({ name, version, license, text }, note = "") =>
    `${name}${version === undefined ? "" : ` ${version}`} (${license})${note}\n\n${text}\n`;
  const sections = packages.flatMap((each) => [
    section(each),
    ...each.parts.map((part) => section(part, `, compiled into ${each.name}`)),
  ]);
  return `Volley's built files contain code of the packages below.\n\n${sections.join(`\n${"-".repeat(80)}\n\n`)}`;
}

/** Returns a CycloneDX 1.6 document. It has no timestamp or serial number, so that builds are reproducible. */
export function sbom(packages) {
  const root = component(readJson("packages/volley/package.json"));
  const components = packages.map(component);
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: { component: root },
    components,
    dependencies: [{ ref: root.purl, dependsOn: components.map(({ purl }) => purl) }],
  };
}

function component({ name, version, license, integrity, type = "npm", parts = [] }) {
  const purl = `pkg:${type}/${name.replace("@", "%40")}${version === undefined ? "" : `@${encodeURIComponent(version)}`}`;
  const sha512 = /^sha512-(\S+)/.exec(integrity ?? "")?.[1];
  return {
    type: "library",
    "bom-ref": purl,
    name,
    version,
    purl,
    licenses: [{ expression: license }],
    ...(sha512 && { hashes: [{ alg: "SHA-512", content: Buffer.from(sha512, "base64").toString("hex") }] }),
    ...(parts.length > 0 && { components: parts.map(component) }),
    ...(name in PATCH_NOTES && { pedigree: { notes: PATCH_NOTES[name] } }),
  };
}
