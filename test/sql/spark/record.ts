/** `npm run record dataframes`: records Spark's answers in `answers.json` and `json-answers.json`. Needs Python 3 and Java 25. */

import { join } from "node:path";
import { askSpark } from "./ask-spark.ts";
import { AGGREGATES, QUERIES, SCALARS } from "./expressions.ts";
import { FORMS } from "./forms.ts";
import { CALLS, DIFFERENCES, SESSION_CALLS } from "./guide-rows.ts";
import { JSON_CASES, JSON_ZONE, jsonProgram } from "./json-cases.ts";
import { TIME_ZONES } from "./tables.ts";

const questions = {
  instantsFile: join(import.meta.dirname, "instants.parquet"),
  zones: TIME_ZONES,
  scalars: SCALARS.map(([text]) => text),
  aggregates: AGGREGATES.map(([text]) => text),
  queries: QUERIES.map(([text]) => text),
  programs: [
    ...[...CALLS, ...FORMS, ...Object.values(SESSION_CALLS)].map(([code]) => code),
    ...Object.values(DIFFERENCES).flatMap((probes) => probes.map(([[code]]) => code)),
  ],
};
askSpark(questions, join(import.meta.dirname, "answers.json"));

const programs = JSON_CASES.flatMap(([schema, inputs]) =>
  ["PERMISSIVE", "FAILFAST"].map((mode) => jsonProgram(schema, inputs, mode)),
);
askSpark({ zones: [JSON_ZONE], scalars: [], programs }, join(import.meta.dirname, "json-answers.json"));
