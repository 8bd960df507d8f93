/**
 * Writes crates.json: the Rust libraries in the WebAssembly module of parquet-wasm, with their license notices. The module
 * names those that can panic, with their versions. Their dependencies may be inlined, and are listed without a version.
 * It needs cargo.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { cratesIn, PARQUET_MODULE } from "../third-party.mjs";
import { ROOT } from "../workspace.mjs";

/** Dependencies of parquet-wasm and of the standard library that the module does not name. */
const UNNAMED = [
  "arrow",
  "async-stream",
  "dlmalloc",
  "futures",
  "thiserror",
  "wasm-bindgen-futures",
  "web-sys",
  "zstd",
];

function resolve(named) {
  const directory = mkdtempSync(join(tmpdir(), "volley-crates-"));
  const versions = [
    ...UNNAMED.map((name) => [name, name === "arrow" ? `=${named.get("parquet")}` : "*"]),
    ...[...named].map(([name, version]) => [name, `=${version.split("+")[0]}`]),
  ];
  const lines = versions.map(([name, version]) => `${name} = { version = "${version}", default-features = false }`);
  const head = ["[package]", 'name = "root"', 'edition = "2021"', "[lib]", 'path = "Cargo.toml"', "[dependencies]"];
  try {
    writeFileSync(join(directory, "Cargo.toml"), [...head, ...lines].join("\n"));
    const args = ["metadata", "--format-version=1", "--filter-platform=wasm32-unknown-unknown"];
    return JSON.parse(execFileSync("cargo", args, { cwd: directory, encoding: "utf8", maxBuffer: 1 << 28 }));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Build scripts and macros run only in the compiler. */
function linkedCrates({ packages, resolve: { root, nodes } }) {
  const crateOf = (id) => packages.find((crate) => crate.id === id);
  const ids = new Set([root]);
  for (const id of ids) {
    for (const { pkg, dep_kinds: kinds } of nodes.find((node) => node.id === id).deps) {
      const isMacro = crateOf(pkg).targets.some(({ kind }) => kind.includes("proc-macro"));
      if (!isMacro && kinds.some(({ kind }) => kind === null)) ids.add(pkg);
    }
  }
  return [...ids].slice(1).map(crateOf);
}

/** Where a crate offers a choice, the MIT license is taken. zstd-sys has the license of the C library in a subdirectory. */
function noticesOf({ manifest_path: manifest, license, authors }) {
  const directory = dirname(manifest);
  const all = readdirSync(directory).filter((name) => /^(licen[cs]e|notice|copying)/i.test(name));
  const isChoice = !license.includes(" AND ") && all.some((name) => /mit/i.test(name)) && /OR|\//.test(license);
  const names = isChoice ? all.filter((name) => /mit|notice/i.test(name)) : all;
  if (directory.includes("zstd-sys")) names.push("zstd/LICENSE");
  if (names.length > 0) return names.map((name) => readFileSync(join(directory, name), "utf8").trim());
  const standard = license.includes("MIT") ? "scripts/notices/MIT.txt" : license === "Apache-2.0" && "LICENSE";
  if (!standard) throw new Error(`${directory} has no license text`);
  return [`Copyright (c) ${authors.join(", ") || "its authors"}`, readFileSync(join(ROOT, standard), "utf8").trim()];
}

const named = cratesIn(PARQUET_MODULE);
const notices = [];
const indexOf = (text) => (notices.includes(text) ? notices.indexOf(text) : notices.push(text) - 1);
const linked = linkedCrates(resolve(named)).filter(({ name, version }) => (named.get(name) ?? version) === version);
const crates = [...new Map(linked.map((crate) => [crate.name, crate])).values()]
  .sort((a, b) => (a.name < b.name ? -1 : 1))
  .map((crate) => ({
    name: crate.name,
    version: named.get(crate.name),
    license: crate.license.replace(/ ?\/ ?/, " OR "),
    notices: noticesOf(crate).map(indexOf),
  }));
writeFileSync(join(import.meta.dirname, "crates.json"), `${JSON.stringify({ crates, notices }, null, 2)}\n`);
