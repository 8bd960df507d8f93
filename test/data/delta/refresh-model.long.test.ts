/** The refresh model with one seed for each of the further queries. */

import { QUERIES } from "./refresh-queries.ts";

process.env.SEEDS ||= `4-${QUERIES.length}`;
await import("./refresh-model.test.ts");
