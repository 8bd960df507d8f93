import { startMemoryS3 } from "../../kit/memory-s3.ts";
import { FAULTS, testFaults } from "./faults.ts";

// At this request the table has both old and new files. faults.long.test.ts has every request, but shortens the delays
// between retries. This test keeps the default delays, so that one save waits through a real outage.
testFaults(startMemoryS3, FAULTS, { points: /^DELETE .*\/day(=|%3D)mon\// });
