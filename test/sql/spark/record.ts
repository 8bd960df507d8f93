/** `npm run record dataframes`: records Spark's answers in `answers.json`, in one session. Needs Python 3 and Java 17. */

import { join } from "node:path";
import { askSpark } from "./ask-spark.ts";
import { AGGREGATES, QUERIES, SCALARS } from "./expressions.ts";
import { CALLS, DIFFERENCES, SESSION_CALLS } from "./guide-rows.ts";
import { TIME_ZONES } from "./tables.ts";

const questions = {
  instantsFile: join(import.meta.dirname, "instants.parquet"),
  zones: TIME_ZONES,
  scalars: SCALARS.map(([text]) => text),
  aggregates: AGGREGATES.map(([text]) => text),
  queries: QUERIES.map(([text]) => text),
  programs: [
    ...[...CALLS, ...Object.values(SESSION_CALLS)].map(([code]) => code),
    ...Object.values(DIFFERENCES).flatMap((probes) => probes.map(([[code]]) => code)),
  ],
};
askSpark(questions, join(import.meta.dirname, "answers.json"));
