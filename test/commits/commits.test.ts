import { startMemoryS3 } from "../kit/memory-s3.ts";
import { testCommits } from "./interrupt.ts";
import { inCloud } from "./places.ts";

testCommits(async (gate) => inCloud(await startMemoryS3(), gate), ["overwrite"], /^(PUT|POST|DELETE)/);
