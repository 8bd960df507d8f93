import { startMemoryS3 } from "../../kit/memory-s3.ts";
import { FAULTS, testFaults } from "./faults.ts";

// At this request the table has both old and new files. faults.long.test.ts has every request.
testFaults(startMemoryS3, FAULTS, /^DELETE .*\/day(=|%3D)mon\//);
