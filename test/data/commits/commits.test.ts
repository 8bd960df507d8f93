import { describe } from "vitest";
import { startMemoryS3 } from "../../kit/memory-s3.ts";
import { testCommits } from "./interrupt.ts";
import { inCloud } from "./places.ts";

// These requests prepare, make and publish the commit. `npm run stress commits` has every point of every operation.
const POINTS = /^PUT .*\/(journal|_SUCCESS)\b/;

testCommits(async (gate) => inCloud(await startMemoryS3(), gate), ["overwrite, then append"], { points: POINTS });

describe("before the commit file of a Delta table", () =>
  testCommits(async (gate) => inCloud(await startMemoryS3(), gate), ["Delta overwrite", "Delta refresh"], {
    points: /^PUT .*\/_delta_log\/\d+\.json/,
  }));
