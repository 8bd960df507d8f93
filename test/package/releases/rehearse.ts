/**
 * `npm run release rehearse [-- TARBALL] [--managers=npm,yarn]`: publishes the tarball to a registry on
 * loopback, and follows its README in an empty project for each package manager. Without a
 * tarball it packs one, with placeholders for what `release.json` leaves unset.
 */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { IDENTITY, installSpecifier } from "../../../scripts/release/identity.mjs";
import { packTarball } from "../../../scripts/release/tarball.mjs";
import { INSTALL_TIMEOUT_MS, installNpm } from "../../kit/install.ts";
import { startRegistry } from "./registry.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { managers: { type: "string", default: "npm,pnpm,yarn" } },
});
const identity = {
  packageName: IDENTITY.packageName ?? "volley",
  repository: IDENTITY.repository ?? "https://example.invalid/rehearsal/volley",
  securityContact: IDENTITY.securityContact ?? "rehearsal@example.invalid",
};
const directory = mkdtempSync(join(tmpdir(), "volley-rehearsal-"));
process.on("exit", () => rmSync(directory, { recursive: true }));

const tarball = positionals[0] === undefined ? packTarball(identity, directory) : resolve(positionals[0]);
const readme = execFileSync("tar", ["-xzOf", tarball, "package/README.md"], { encoding: "utf8" });
const managers = join(installNpm("package-managers", "pnpm@10", "@yarnpkg/cli-dist@4"), ".bin");
const registry = await startRegistry(directory, identity.packageName);
const url = `http://${registry.address}/`;
try {
  writeFileSync(join(directory, "npmrc"), `registry=${url}\n//${registry.address}/:_authToken=rehearsal\n`);
  execFileSync("npm", ["publish", tarball, "--registry", url, "--loglevel=warn"], {
    cwd: directory,
    env: environment(),
  });
  console.log(`published ${(statSync(tarball).size / 1e6).toFixed(1)} MB to ${url}`);
  const outcomes = values.managers.split(",").map(passes);
  const passed = outcomes.filter(Boolean).length;
  console.log(`${passed} passed, ${outcomes.length - passed} failed`);
  process.exitCode = passed === outcomes.length ? 0 : 1;
} finally {
  await registry.stop();
}

function passes(manager: string): boolean {
  const cwd = join(directory, manager);
  mkdirSync(cwd);
  try {
    followReadme(cwd, manager);
    console.log(`passed  ${manager}`);
    return true;
  } catch (error) {
    const { message, stdout = "" } = error as Error & { stdout?: string };
    console.log(`FAILED  ${manager}\n${message}\n${stdout}`);
    return false;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function followReadme(parent: string, manager: string): void {
  const [project, env] = [join(parent, "my-app"), environment()];
  const run = (script: string, cwd = project) =>
    execFileSync("sh", ["-ec", script], { cwd, env, encoding: "utf8", stdio: "pipe", timeout: INSTALL_TIMEOUT_MS });

  // The README has npm's commands. With the others, a user adds Volley to a project of their own.
  const create = `mkdir my-app; cd my-app; echo '{ "type": "module" }' > package.json
    ${manager} add ${installSpecifier(identity)}; ${manager} exec volley init; ${manager} start`;
  assert.match(run(manager === "npm" ? block("sh", "volley init") : create, parent), /^\d+ word$/m);

  run(`${manager} add -D typescript; cp main.ts first.ts`);
  writeFileSync(join(project, "main.ts"), block("ts", "VolleyContext"));
  const output = run(`${manager} start`);
  assert.ok(output.endsWith(block("text output", "")), `The README's program printed:\n${output}`);
  assert.ok(run("node main.ts").endsWith(block("text output", "")), "Node does not run the program by itself.");
  run(`${manager} exec tsc`);
  assert.equal(run("ls | grep -c lock").trim(), "1", "Another package manager has written its lock file.");
}

/** Returns the README's first code block of a language that contains `text`. */
function block(language: string, text: string): string {
  const blocks = Array.from(readme.matchAll(/^```(.+)\n([\s\S]*?)^```/gm));
  const code = blocks.find((match) => match[1] === language && match[2]?.includes(text))?.[2];
  assert.ok(code !== undefined, `The README has no ${language} block with "${text}".`);
  return code;
}

/** A home of its own hides the maintainer's token and registries, and the cached tarballs of earlier rehearsals. */
function environment(): NodeJS.ProcessEnv {
  const path = (process.env["PATH"] ?? "").split(delimiter).filter((entry) => !entry.includes("node_modules"));
  return {
    PATH: [dirname(process.execPath), managers, ...path].join(delimiter),
    HOME: directory,
    npm_config_userconfig: join(directory, "npmrc"),
    npm_config_globalconfig: join(directory, "no-global-npmrc"),
    npm_config_audit: "false",
    npm_config_update_notifier: "false",
    YARN_NPM_REGISTRY_SERVER: url,
    YARN_UNSAFE_HTTP_WHITELIST: "127.0.0.1",
    YARN_ENABLE_TELEMETRY: "false",
    // The package has only just been published.
    YARN_NPM_MINIMAL_AGE_GATE: "0",
    // The README's program reads its data from node_modules.
    YARN_NODE_LINKER: "node-modules",
  };
}
