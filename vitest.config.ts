import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { parseCLI } from "vitest/node";
import { viteTaskCode } from "./scripts/task-code/register.mjs";
import { DIST, ROOT, SUBPATH_ENTRIES } from "./scripts/workspace.mjs";

/**
 * The fast tier, which `npm test` runs: the unit tests, and these files. List at most one end-to-end file per feature.
 * Every `*.long.test.ts` is in the long tier, every `*.limits.test.ts` in the limits tier, and the rest in the slow tier.
 */
const FAST = [
  "packages/*/src/**/*.test.ts",
  "scripts/**/*.test.ts",
  "test/docs/docs.test.ts",
  "test/package/tidy.test.ts",
  "test/kit/seeds.test.ts",
  "test/operations/cli/command.test.ts",
  "test/functions/closures/claims.test.ts",
  "test/cluster/external.test.ts",
  "test/libraries/consensus/replica.test.ts",
  "test/rdd/errors/user-errors.test.ts",
  "test/libraries/extend/library.test.ts",
  "test/runtime/faults/losses.test.ts",
  "test/data/delta/metadata-rules.test.ts",
  "test/data/formats/as-saved.test.ts",
  "test/data/formats/duckdb.test.ts",
  "test/functions/golden/plans.test.ts",
  "test/libraries/graph/operators.test.ts",
  "test/libraries/mapreduce/hadoop.test.ts",
  "test/runtime/memory/spill.test.ts",
  "test/libraries/ml/pipeline.test.ts",
  "test/operations/default-errors/*.test.ts",
  "test/operations/monitoring.test.ts",
  "test/rdd/oracle/operators.test.ts",
  "test/package/bundles.test.ts",
  "test/rdd/fuzz/programs.test.ts",
  "test/sql/data-frame.test.ts",
  "test/data/storage/documented-replies.test.ts",
  "test/data/storage/local.test.ts",
  "test/streaming/query.test.ts",
  "test/rdd/tasks/task-context.test.ts",
  "test/operations/ui/report.test.ts",
];
const LONG = "**/*.long.test.ts";
const LIMITS = "**/*.limits.test.ts";
const IGNORED = ["**/node_modules/**", "**/dist/**", "bench/.*/**"];

/** Unit tests that need their own process: they mock modules, search the heap, or wait for the garbage collector. */
const ISOLATED_UNITS = [
  "packages/capture/src/capture-errors.test.ts",
  "packages/capture/src/configuration/package-inspection.test.ts",
  "packages/driver/src/cluster/served-files.test.ts",
  "packages/driver/src/shared/shared-variables.test.ts",
  "packages/engine/src/lib/values/own-properties.test.ts",
  "packages/executor/src/io/failing-writes.test.ts",
  "packages/executor/src/shared/shared-memory.test.ts",
  "packages/executor/src/shared/collect-in-steps.test.ts",
];
/** These tests use internal modules together with a context, so `volley` must resolve to the same sources. */
const INTERNAL = [
  "test/functions/{closures,corpus,golden,stage-compiler}/**/*.test.ts",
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
    include: ["packages/*/src/**/*.test.ts", "scripts/**/*.test.ts"],
    exclude: ISOLATED_UNITS,
    // Loading the modules again for each file would take as long as the tests themselves.
    isolate: false,
  },
  { name: "internal", vite: againstSources, include: [...INTERNAL, ...ISOLATED_UNITS], exclude: [] },
  {
    name: "programs",
    vite: againstBundles,
    include: ["{test,examples}/**/*.test.ts"],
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

/**
 * Returns one project per group, named `<prefix><group>`, with those of `files` that are in the group. `masters` selects
 * from the masters of test/kit/masters.ts.
 */
function projects(prefix: string, files: readonly string[], masters: string): TestProjectInlineConfiguration[] {
  return GROUPS.map(({ vite, ...group }) => {
    const include = findFiles(group.include, group.exclude).filter((file) => files.includes(file));
    const env = { VOLLEY_TEST_MASTERS: masters };
    return { ...vite, test: { ...COMMON, ...group, name: prefix + group.name, include, env } };
  });
}

/** The slow tier also repeats the fast tests that depend on the master, on the second one. */
function slowProjects(): TestProjectInlineConfiguration[] {
  const slowFiles = findFiles(["**/*.test.ts"], [LONG, LIMITS]).filter((file) => !fastFiles.includes(file));
  const repeated = fastFiles.filter((file) => /\bonEveryMaster\b/.test(readFileSync(join(ROOT, file), "utf8")));
  return [...projects("slow-", slowFiles, "all"), ...projects("slow-second-master-", repeated, "second")];
}

/** These files measure time and memory, so each has its own process and runs alone, after the files of other tiers. */
function limitsProjects(): TestProjectInlineConfiguration[] {
  return projects("limits-", findFiles([LIMITS], []), "all").map((project) => ({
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

const fastFiles = findFiles(FAST, [LONG, LIMITS]);
// The other tiers are left out unless the command line selects tests by path or by project.
const { filter, options } = parseCLI(["vitest", ...process.argv.slice(2)], { allowUnknownOptions: true });
const selectsTests = filter.length > 0 || options.project !== undefined;
// `--project=*` does not select the limits.
const testsLimits = options.project === undefined ? selectsTests : String(options.project).includes("limits-");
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
          ...projects("", fastFiles, "first"),
          ...(selectsTests ? [...slowProjects(), ...projects("long-", findFiles([LONG], []), "all")] : []),
          ...(testsLimits ? limitsProjects() : []),
        ],
  },
});
