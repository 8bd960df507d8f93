/** DuckDB's readers and the JavaScript ones return the same rows for irregular files, or one of them fails. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { VolleyError } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { startFixture } from "./fixture.ts";

const { vc, directory } = await startFixture();
const session = await SqlSession.create(vc);
const SCHEMAS = {
  zod: z.object({ n: z.int().nullable(), s: z.string().nullable() }),
  names: { n: "bigint", s: "varchar" },
};

/** Which readers accept a file. docs/guide/schemas.md lists the files that only one does. */
type Readers = "both" | "zod" | "names" | "neither";

const CSV: [body: string, Readers][] = [
  ['1,""\n2,\n', "both"],
  ['"",x\n', "both"],
  ['1,"a\nb"\n2,"c""d"\n', "both"],
  ["1,x", "both"],
  ["1,x\n\n2,y\n", "both"],
  ["1, x \n", "both"],
  ['1,a"b\n', "both"],
  ["1.0,x\n1e3,y\n", "both"],
  ['1, "y"\n', "names"],
  ["1\n", "neither"],
  ["1,x,y\n", "neither"],
  ["1.5,x\n", "neither"],
  ["15e-1,x\n", "neither"],
  ['1,"x\n', "neither"],
  ["1,x\r\n2,y\n", "both"],
  ["1,x,\n", "both"],
  ['1,"x" \n', "names"],
];
const JSON_LINES: [body: string, Readers][] = [
  ['{"n":1,"s":""}\n\n{"n":null,"s":null}', "both"],
  ['{"s":"\\u00e9\\n","n":1.0,"other":[]}\r\n', "both"],
  ['{"n":1.5,"s":"x"}\n', "neither"],
  ['{"n":true,"s":"x"}\n', "neither"],
  ['{"n":1,"s":"x"\n', "neither"],
  ['{"n":1,"n":2,"s":"x"}\n', "zod"],
  ['{"n":1,"s":"x",}\n', "names"],
  ['{"n":1,"s":"x","other":NaN}\n', "names"],
  ["null\n", "names"],
];

it.each([...CSV.map((row) => ["csv", ...row] as const), ...JSON_LINES.map((row) => ["json", ...row] as const)])(
  "%s %j is read by %s",
  async (format, body, readers) => {
    const path = join(directory, `${Buffer.from(body).toString("hex")}.${format}`);
    writeFileSync(path, format === "csv" ? `n,s\n${body}` : body);
    const read = (schema: object) =>
      session.read[format as "json"](path, { schema } as never)
        .collect()
        .catch((error: unknown) => {
          if (VolleyError.is(error, "INVALID_DATA") || VolleyError.is(error, "FILE_DAMAGED")) return undefined;
          throw error;
        });
    const [zod, names] = [await read(SCHEMAS.zod), await read(SCHEMAS.names)];
    expect(zod ? (names ? "both" : "zod") : names ? "names" : "neither").toBe(readers);
    if (zod && names) expect(names).toEqual(zod);
  },
);

it("checks the options of CSV in the same way", () => {
  for (const options of [{ sep: '"' }, { quote: "ab" }, { escape: "," }, { nullValue: "a,b" }, { nullValue: '"' }])
    for (const schema of Object.values(SCHEMAS))
      expect(() => session.read.csv("a.csv", { ...options, schema } as never)).toThrow(
        `${Object.keys(options)} must be`,
      );
});
