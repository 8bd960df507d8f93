import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** They take a minute or more each: the one that began last would run alone. */
const LONG =
  /(closures\/runners|faults\/(chaos|memory|out-of-memory|large-memory)|spark\/answers|package\/package)\.test\.ts$/;

class LongOnesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification) => LONG.test(moduleId);
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}

/** Imports between packages resolve to their sources: a test never runs against a stale build (the spawned entries are bundled first). */
const resolve = { conditions: ["volley-source", "module", "node", "development|production"] };

/** Volley as users have it: one file, where its sources take some seconds to load. The set-up has bundled it. */
const BUILT = fileURLToPath(new URL("packages/volley/dist/index.js", import.meta.url));

/** Need processes of their own: one replaces modules of Node for those that it tests, one waits for the collector, which is slow in a heap that others have filled. */
const ALONE = [
  "packages/executor/src/io/failing-writes.test.ts",
  "packages/executor/src/blocks/shared-memory.test.ts",
  "packages/executor/src/blocks/collect-in-steps.test.ts",
];
/** These look at Volley's own modules beside the contexts that they make. */
const INSIDE = ["test/{closures,corpus,golden,network,programs,sim,stage-compiler}/**/*.test.ts"];

/** What every project has. */
const shared = {
  exclude: ["**/node_modules/**", "**/dist/**"],
  expect: { requireAssertions: true },
  // These find what hangs; how fast a machine is with all that it does they must not ask.
  testTimeout: 60_000,
  hookTimeout: 60_000,
  // A test that is red only sometimes is a defect to find, not to repeat.
  retry: 0,
};

export default defineConfig({
  test: {
    globalSetup: ["scripts/bundle-for-tests.mjs", "scripts/check-test-leaks.mjs"],
    pool: "forks",
    // Two cores, and a test may start executor processes of its own.
    maxWorkers: 2,
    sequence: { sequencer: LongOnesFirst },
    teardownTimeout: 5_000,
    projects: [
      {
        resolve: { ...resolve, alias: [{ find: /^volley$/, replacement: BUILT }] },
        ssr: { resolve },
        test: {
          ...shared,
          name: "programs",
          include: ["test/**/*.test.ts", "examples/**/*.test.ts"],
          exclude: [...shared.exclude, ...INSIDE],
          server: { deps: { external: [/packages\/volley\/dist/] } },
        },
      },
      { resolve, ssr: { resolve }, test: { ...shared, name: "inside", include: [...INSIDE, ...ALONE] } },
      {
        resolve,
        ssr: { resolve },
        // They share the modules that they load: doing so for each file would take as long as the tests.
        test: {
          ...shared,
          name: "units",
          include: ["packages/*/src/**/*.test.ts", "scripts/**/*.test.ts"],
          exclude: [...shared.exclude, ...ALONE],
          isolate: false,
        },
      },
    ],
  },
});
