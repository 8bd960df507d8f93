/** A child process of `npm run stress sim` that runs a share of the seeds. */

import { runSeeds, type SeedsRequest } from "./run-seeds.js";

process.once("message", (request: SeedsRequest) => process.send?.(runSeeds(request), () => process.disconnect()));
