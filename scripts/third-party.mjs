/** Lists the third-party code in the bundles: a CycloneDX software bill of materials (SBOM), and the license texts. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PATCH_NOTES } from "./patches/plugin.mjs";
import { ROOT, readJson } from "./workspace.mjs";

/** Returns the packages that the given files belong to. Throws if one of them declares no license. */
export function bundledPackages(files) {
  const directories = files.flatMap((file) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(file)?.[1] ?? []);
  const lock = readJson("package-lock.json").packages;
  const packages = new Map();
  for (const directory of [...new Set(directories)].sort()) {
    const { name, version, license } = readJson(join(directory, "package.json"));
    if (typeof license !== "string") throw new Error(`${directory} declares no license, so it cannot be bundled`);
    packages.set(`${name}@${version}`, { name, version, license, directory, integrity: lock[directory].integrity });
  }
  return [...packages.values()];
}

export function licenseTexts(packages) {
  const sections = packages.map(({ name, version, license, directory }) => {
    const files = readdirSync(join(ROOT, directory)).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
    const body = files.map((file) => readFileSync(join(ROOT, directory, file), "utf8").trim()).join("\n\n");
    return `${name} ${version} (${license})\n\n${body}\n`;
  });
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

function component({ name, version, license, integrity }) {
  const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
  const sha512 = /^sha512-(\S+)/.exec(integrity ?? "")?.[1];
  return {
    type: "library",
    "bom-ref": purl,
    name,
    version,
    purl,
    licenses: [{ expression: license }],
    ...(sha512 && { hashes: [{ alg: "SHA-512", content: Buffer.from(sha512, "base64").toString("hex") }] }),
    ...(name in PATCH_NOTES && { pedigree: { notes: PATCH_NOTES[name] } }),
  };
}
