import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { withCode } from "@volley/engine/lib/warning-codes.js";
import { Command } from "commander";
import { VolleyError } from "volley";
import { ownDependency } from "../own-dependency.js";

const SCRIPT_NAME = "main.ts";
const SCRIPT = `import { VolleyContext } from "volley";

// Counts the words of this file. Try your own files with: npm start -- "logs/*.txt"
const path = process.argv[2] ?? "${SCRIPT_NAME}";

const vc = await VolleyContext.create();
const commonest = await vc
  .textFile(path)
  .flatMap((line) => line.toLowerCase().match(/\\p{L}+/gu) ?? [])
  .map((word) => [word, 1])
  .reduceByKey((a, b) => a + b)
  .top(10, (a, b) => a[1] - b[1]);

for (const [word, count] of commonest) console.log(count, word);
await vc.stop();
`;

/** `volley run` only removes types, so this is for editors and for `npx tsc`. */
const TSCONFIG = {
  compilerOptions: {
    target: "esnext",
    lib: ["esnext"],
    module: "preserve",
    types: ["node"],
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    verbatimModuleSyntax: true,
    skipLibCheck: true,
  },
};

interface Manifest {
  packageManager?: string;
  devEngines?: { packageManager?: { name?: string } };
  scripts?: Record<string, string>;
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
  [field: string]: unknown;
}

export function initCommand(): Command {
  return new Command("init")
    .description(`create a project with one script, ${SCRIPT_NAME}, that npm start runs`)
    .argument("[directory]", "where to create it", ".")
    .action(init);
}

function init(directory: string): void {
  const project = resolve(directory);
  const script = join(project, SCRIPT_NAME);
  if (existsSync(script)) throw new VolleyError("OUTPUT_EXISTS", `${script} already exists; choose another directory`);
  const manifestPath = join(project, "package.json");
  const manifest = readManifest(manifestPath);
  const manager = packageManagerOf(project, manifest);
  const hadVolley = (manifest.dependencies?.volley ?? manifest.devDependencies?.volley) !== undefined;
  const start = `volley run ${SCRIPT_NAME}`;
  manifest.scripts = { start, ...manifest.scripts };
  // The bundle's entry is dist/cli.cjs, so this is the package that provides the running command.
  const ownPackage = dirname(dirname(fileURLToPath(import.meta.url)));
  if (manifest.devDependencies?.volley === undefined)
    manifest.dependencies = { volley: ownDependency(ownPackage, project), ...manifest.dependencies };
  const hasConfig = existsSync(join(project, "tsconfig.json"));

  try {
    mkdirSync(project, { recursive: true });
    writeFileSync(script, SCRIPT, { flag: "wx" });
    if (!hasConfig) writeFileSync(join(project, "tsconfig.json"), `${JSON.stringify(TSCONFIG, null, 2)}\n`);
    writeFileSync(manifestPath, `${JSON.stringify(manifest, null, 2)}\n`);
  } catch (cause) {
    throw new VolleyError("INVALID_ARGUMENT", `cannot create a project in ${project}: ${(cause as Error).message}`, {
      cause,
    });
  }
  const isInstalled = existsSync(join(project, "node_modules/volley"));
  if (!isInstalled && !install(manager, project, ["install"])) {
    const message = `the project was created, but ${manager} install failed; run it again in ${project}`;
    throw new VolleyError("PACKAGE_UNAVAILABLE", message);
  }
  // A package manager would remove a package that was put there by hand.
  if (!isInstalled || hadVolley) installTypes(manager, project);
  const command =
    manifest.scripts.start === start ? `${manager} start` : `${manager === "npm" ? "npx" : `${manager} exec`} ${start}`;
  console.log(`Created ${script}. Run it with: ${directory === "." ? "" : `cd ${directory} && `}${command}`);
}

function readManifest(path: string): Manifest {
  if (!existsSync(path)) return { private: true, type: "module" };
  try {
    return JSON.parse(readFileSync(path, "utf8")) as Manifest;
  } catch (cause) {
    throw new VolleyError("FILE_UNREADABLE", `cannot read ${path}: ${(cause as Error).message}`, { cause });
  }
}

const PACKAGE_MANAGERS = ["npm", "pnpm", "yarn"] as const;
type PackageManager = (typeof PACKAGE_MANAGERS)[number];

/** The same dependencies have just been fetched for this command, so the registry need not be asked again. */
const INSTALL_FLAGS: Readonly<Record<PackageManager, readonly string[]>> = {
  npm: ["--prefer-offline", "--no-audit", "--no-fund"],
  pnpm: ["--prefer-offline"],
  yarn: [],
};

/** npm refuses to run in a project that names another manager, and cannot update the packages that one has installed. */
function packageManagerOf(project: string, { packageManager, devEngines }: Manifest): PackageManager {
  const named = packageManager ?? devEngines?.packageManager?.name;
  const managerIn = (text = "") => PACKAGE_MANAGERS.find((name) => text.startsWith(name)) ?? "npm";
  if (named !== undefined) return managerIn(named);
  const has = (name: string) => existsSync(join(project, name));
  if (has("pnpm-lock.yaml") || has("pnpm-workspace.yaml")) return "pnpm";
  if (has("yarn.lock")) return "yarn";
  return has("package-lock.json") ? "npm" : managerIn(process.env["npm_config_user_agent"]);
}

/** Only editors and tsc need these types, so the project also works if they cannot be downloaded. */
function installTypes(manager: PackageManager, cwd: string): void {
  const types = `@types/node@${Number.parseInt(process.versions.node, 10)}`;
  const verb = manager === "npm" ? "install" : "add";
  if (!existsSync(join(cwd, "node_modules/@types/node")) && !install(manager, cwd, [verb, "-D", "--silent", types]))
    console.error(
      withCode(
        "COMMAND_INCOMPLETE",
        `volley: warn: could not install Node's types. Run: ${manager} ${verb} -D ${types}`,
      ),
    );
}

function install(manager: PackageManager, cwd: string, args: readonly string[]): boolean {
  // They are scripts on Windows, so they need a shell there.
  const shell = process.platform === "win32";
  const flags = [...INSTALL_FLAGS[manager]];
  // In CI, pnpm would refuse to add Volley to the lockfile.
  if (manager === "pnpm" && args[0] === "install") flags.push("--no-frozen-lockfile");
  return spawnSync(manager, [...args, ...flags], { cwd, shell, stdio: ["ignore", 2, 2] }).status === 0;
}
