import { availableParallelism } from "node:os";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { parseCLI } from "vitest/node";
import { viteTaskCode } from "./scripts/task-code/register.mjs";
import { dailyTests, type Tier, tierOf } from "./scripts/test-tiers.ts";
import { DIST, ROOT, SUBPATH_ENTRIES } from "./scripts/workspace.mjs";

const IGNORED = ["**/node_modules/**", "**/dist/**", "bench/.*/**"];

const UNITS = ["packages/*/src/**/*.test.ts", "scripts/**/*.test.ts"];
/** These get a process each, so they may mock modules, search the heap, or wait for the garbage collector. */
const SLOW_UNITS = UNITS.map((pattern) => pattern.replace(".test.ts", ".slow.test.ts"));
/** These tests use internal modules together with a context, so `volley` must resolve to the same sources. */
const INTERNAL = [
  "test/functions/{closures,corpus,golden,stage-compiler}/**/*.test.ts",
  "test/data/formats/kernel/*.test.ts",
  "test/rdd/fuzz/**/*.test.ts",
  "test/runtime/{network,sim}/**/*.test.ts",
  "test/sql/drawn-sizes.long.test.ts",
];

// Node itself gets these conditions, so "module" would select builds that only a bundler can load.
const conditions = ["volley-source", "node", "development|production"];

/** Resolves the workspaces to their sources. */
const againstSources = {
  plugins: [viteTaskCode()],
  resolve: {
    conditions,
    alias: Object.entries(SUBPATH_ENTRIES).map(([name, entry]) => ({
      find: `volley/${name}`,
      replacement: join(ROOT, entry),
    })),
  },
  ssr: { resolve: { conditions } },
};

/** Resolves `volley` to the bundles, as users get it. They also load seconds faster than the sources. */
const againstBundles = {
  resolve: {
    conditions,
    alias: [
      { find: /^volley$/, replacement: join(DIST, "index.js") },
      { find: /^volley\/(\w+)$/, replacement: join(DIST, "libraries/$1.js") },
    ],
  },
  ssr: { resolve: { conditions } },
};

/** The groups of test files that run with the same settings. Each group has a project in each tier. */
const GROUPS = [
  {
    name: "units",
    vite: againstSources,
    include: UNITS,
    exclude: SLOW_UNITS,
    // Loading the modules again for each file would take as long as the tests themselves.
    isolate: false,
  },
  { name: "internal", vite: againstSources, include: [...INTERNAL, ...SLOW_UNITS], exclude: [] },
  {
    name: "programs",
    vite: againstBundles,
    include: ["test/**/*.test.ts"],
    exclude: INTERNAL,
    server: { deps: { external: [/packages\/volley\/dist/] } },
  },
];

const COMMON = {
  // The timeouts detect hangs. They are generous so that a busy machine does not fail a test.
  expect: { requireAssertions: true, poll: { timeout: 60_000 } },
  testTimeout: 120_000,
  hookTimeout: 120_000,
  // A flaky test is a defect, so failures are not retried.
  retry: 0,
  setupFiles: [
    "scripts/offline/each-test.ts",
    ...(process.env.VOLLEY_COVERAGE_DIR === undefined ? [] : ["test/kit/coverage/take-coverage.ts"]),
  ],
};

/** Returns one project per group, named `<name>-<group>`, with those of `files` that are in the group. */
function projects(name: string, files: readonly string[]): TestProjectInlineConfiguration[] {
  return GROUPS.map(({ vite, ...group }) => {
    const include = findFiles(group.include, group.exclude).filter((file) => files.includes(file));
    return { ...vite, test: { ...COMMON, ...group, name: `${name}-${group.name}`, include } };
  });
}

/** These files measure time and memory, so each has its own process and runs alone, after the files of other tiers. */
function limitsProjects(): TestProjectInlineConfiguration[] {
  return projects("limits", filesOf("limits")).map((project) => ({
    ...project,
    test: { ...project.test, isolate: true, fileParallelism: false },
  }));
}

/** The tests of `npm run stress backends`, which need namespaces of their own and are in no tier. */
function backendsProject(): TestProjectInlineConfiguration {
  const { vite, server } = GROUPS.find(({ name }) => name === "programs")!;
  const timeouts = { testTimeout: 600_000, hookTimeout: 600_000 };
  const include = ["test/cluster/backends/*.backend.ts"];
  return { ...vite, test: { ...COMMON, ...timeouts, setupFiles: [], name: "backends", include, server: server! } };
}

function findFiles(patterns: readonly string[], exclude: readonly string[]): string[] {
  return globSync(patterns, { cwd: ROOT, ignore: [...IGNORED, ...exclude] });
}

const allFiles = findFiles(["test/**/*.test.ts", ...UNITS], []);
const filesOf = (tier: Tier) => allFiles.filter((file) => tierOf(file) === tier);

// The other tiers are left out unless the command line selects tests by path or by project.
const { filter, options } = parseCLI(["vitest", ...process.argv.slice(2)], { allowUnknownOptions: true });
const selectsTests = filter.length > 0 || options.project !== undefined;
// `--project=*` does not select the limits.
const testsLimits = options.project === undefined ? selectsTests : String(options.project).includes("limits-");
const testsDaily = String(options.project).includes("daily-");
const testsBackends = String(options.project) === "backends";

export default defineConfig({
  test: {
    globalSetup: [
      "scripts/bundle-for-tests.mjs",
      "scripts/check-test-leaks.mjs",
      // The backends run in a network namespace that has no route to another machine.
      ...(testsBackends ? [] : ["scripts/offline/environment.mjs"]),
    ],
    pool: "forks",
    // Vitest's default keeps one core free, which would halve the speed of a two-core machine.
    maxWorkers: availableParallelism(),
    teardownTimeout: 5_000,
    projects: testsBackends
      ? [backendsProject()]
      : [
          ...projects("fast", filesOf("fast")),
          ...(selectsTests ? [...projects("slow", filesOf("slow")), ...projects("long", filesOf("long"))] : []),
          ...(testsDaily ? projects("daily", dailyTests(filesOf("long"))) : []),
          ...(testsLimits ? limitsProjects() : []),
        ],
  },
});
