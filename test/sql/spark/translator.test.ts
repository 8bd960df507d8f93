import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { VolleyError } from "volley";
import { expr, identifier, SqlSession, sparkExpr, udf, Window } from "volley/sql";
import { quotedParts } from "../../../packages/sql/src/base/sql-text.ts";
import { translate } from "../../../packages/sql/src/spark/text/translate.ts";
import { errorOf, startFixture } from "../fixture.ts";

const { vc } = await startFixture();
const session = await SqlSession.create(vc);
const orders = session.createDataFrame([
  { id: 1, country: "FR", total: 12.9, tags: ["a", "b"] },
  { id: 2, country: "DE", total: 40.5, tags: [] },
]);
orders.createOrReplaceTempView("orders");

describe("values", () => {
  it("are parameters, subqueries, names and lists", async () => {
    const tagged = session.sparkSql`select ${identifier("id")}, tag from ${orders} lateral view explode(tags) t as tag
      where id in (${[1, 3]}) and tag rlike ${"^b"} and '\\' = "\\"`;
    expect(await tagged.collect()).toEqual([{ id: 1, tag: "b" }]);
    const named =
      "select cast(total / :n as int) a, date_format(:day, :pattern) b, :N c from orders group by cast(total / :n as int) order by a";
    expect(await session.sparkSql(named, { n: 10, N: "other", day: new Date(0), pattern: "yyyy" }).collect()).toEqual([
      { a: 1, b: "1970", c: "other" },
      { a: 4, b: "1970", c: "other" },
    ]);
    const kept = orders.where((c) => sparkExpr`country = "FR" and cast(${c.total} as int) = ${12}`);
    expect(await kept.count()).toBe(1);
  });

  it("must exist, and be outside quotes", () => {
    expect(() => session.sparkSql("select :missing")).toThrow(expect.objectContaining({ code: "SQL_ANALYSIS" }));
    expect(() => session.sparkSql`select "%${"x"}%"`).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
  });

  it("reach a registered function once for each row", async () => {
    const calls = vc.longAccumulator();
    const text = udf(
      (id) => {
        calls.add(1);
        return `${id}`;
      },
      { args: ["integer"], returns: "varchar" },
    );
    session.udf.register("as_text", text);
    expect(await session.sparkSql("select cast(as_text(id) as int) n from orders order by n").collect()).toEqual([
      { n: 1 },
      { n: 2 },
    ]);
    await orders.select((c) => ({ n: text(c.id).cast("int") })).collect();
    expect(calls.value).toBe(4);
  });
});

it("refuses what the translator lacks, and points to session.sql", () => {
  const message = expect.stringMatching(/the function strftime.*session\.sql/s);
  expect(() => session.sparkSql("select strftime(d, '%Y')")).toThrow(
    expect.objectContaining({ code: "SQL_UNSUPPORTED", message }),
  );
});

it("has the checks of session.sql", async () => {
  expect((await errorOf(session.sparkSql("select * from 'orders.csv'").collect())).code).toBe("SQL_UNSUPPORTED");
  expect((await errorOf(session.sparkSql("select 1; select 2").collect())).code).toBe("SQL_UNSUPPORTED");
});

it.each([
  ["select id in (select 1) from orders", "IN with a subquery"],
  ["select a from (select 1 a, 2 a)", "the name a"],
  ["select * from (select 1 a, 2 a) natural join (select 1 a)", "the name a"],
  ["select 1 from orders group by grouping sets ((id + total), (total + id))", "written in two ways"],
  ["select id from orders group by grouping sets ((1), (id, total))", "written in two ways"],
  ["select * from orders o, orders a join orders b using (id)", "USING or NATURAL"],
  ["select * from orders a join orders b using (id) join orders c on a.id = c.id", "a later table"],
  ["select time '01:02:03 PM'", "PM"],
  ["select current_date() - date '2024-01-01'", "datediff"],
  ["select rank() over (partition by id order by monotonically_increasing_id()) from orders", "monotonically"],
])("refuses %s, whose answer would not be Spark's", async (text, construct) => {
  const error = await errorOf((async () => session.sparkSql(text).collect())());
  expect(error).toMatchObject({ code: "SQL_UNSUPPORTED", message: expect.stringContaining(construct) });
});

it.each([
  "select year(country) from orders order by id, , 1",
  "select round(total, 2) from orders where id = = 1",
  "select round(tags, 2) from orders",
  "select hour(tags) from orders",
  "select cast(total as decimal(2, 1)) / missing from orders",
  "select cast(total as decimal(2, 1)) from orders",
  "select id, avg(cast(total as decimal(5, 2))) from orders",
  "select cast(total as decimal(5, 2)) / (id - id) from orders where id div 0 = 1",
  "select id from orders where country = 0",
  "select cast(id as date) from orders",
  "select cast(cast(total * 1e10 as float) as string) from orders",
  "select id from orders where year(max(country)) > 1",
])("reports the mistake in %s without generated SQL", async (text) => {
  const { message } = await errorOf(session.sparkSql(text).collect());
  expect(message.split("\n  at ")[0]).not.toMatch(/__volley|typeof|CASE|CAST\(|NULLS FIRST|lambda|struct_pack/);
});

it("counts the columns of VALUES from 1", async () => {
  expect(await session.sparkSql("select *, col1 first from values (1, 2)").first()).toEqual({
    col1: 1,
    col2: 2,
    first: 1,
  });
});

it("takes maps with the same entries for equal", async () => {
  const maps = "select map('a', 1, 'b', 2) m union all select map('b', 2, 'a', 1)";
  const parsed = `select from_json('{"b": 2, "a": 1}', 'map<string, int>')`;
  expect(await session.sparkSql(`select count(distinct m) n from (${maps} union all ${parsed})`).first()).toEqual({
    n: 1,
  });
});

it("gives the operators of sparkExpr Spark's meaning, and leaves those of an interpolated expr as they are", async () => {
  const row = await orders
    .select((c) => ({
      spark: sparkExpr`cast(1.0 / 3.0 as string)`,
      duck: sparkExpr`${expr`1.0 / 3.0`} * 3 + ${sparkExpr`1.0 / 3.0`}`,
      average: sparkExpr`avg(cast(total as decimal(5, 2)) / 7)`.over(Window.partitionBy(c.id)),
    }))
    .orderBy("average")
    .first();
  expect(row).toEqual({ spark: "0.333333", duck: 1.333333, average: 1.842857 });
});

describe("with random quotes, backslashes and comments", () => {
  const PIECES = [
    "'",
    '"',
    "`",
    "\\",
    "--",
    "/*",
    "*/",
    "\n",
    "\r",
    "$$",
    "$1",
    ":a",
    "\0",
    "\x000\0",
    ";",
    " ",
    "e",
    "r",
    "é",
    "%",
    ")",
    "(",
  ];
  const hostile = fc.array(fc.constantFrom(...PIECES), { maxLength: 8 }).map((pieces) => pieces.join(""));
  const template = (parts: string[]) => Object.assign([...parts], { raw: parts });

  it("keeps every value out of the text, and every placeholder out of quotes", async () => {
    const words = [
      ...PIECES.filter((piece) => !piece.includes("\0")),
      "select ",
      "cast(",
      " as int)",
      " like ",
      " rlike ",
      "||",
      ",",
      "-",
      "/",
      "*",
      "'a'",
      "split(s,",
    ];
    const part = fc.array(fc.constantFrom(...words), { maxLength: 4 }).map((pieces) => pieces.join(""));
    let translated = 0;
    const property = fc.property(fc.array(part, { minLength: 2, maxLength: 3 }), hostile, (parts, value) => {
      const attempt = (text: string) => {
        try {
          return translate({ parts, values: [text, text] }).parts;
        } catch (error) {
          if (!VolleyError.is(error)) throw error;
          return undefined;
        }
      };
      const [actual, harmless] = [attempt(`secret${value}`), attempt("x")];
      if (actual === undefined) return;
      translated++;
      expect(actual).toEqual(harmless);
      const sql = actual.join("\0");
      expect(quotedParts(sql).filter((quoted) => quoted.includes("\0"))).toEqual([]);
      expect(sql.replace(/'[^']*'|"[^"]*"/g, " ")).not.toMatch(/--|\/\*|['"`$]/);
    });
    await fc.assert(property, { seed: 1, numRuns: 5000 });
    expect(translated).toBeGreaterThan(250);
  });

  it("returns values and literals unchanged", { timeout: 60_000 }, async () => {
    const item = fc.record({ value: hostile, literal: hostile, comment: hostile, quote: fc.constantFrom("'", '"') });
    const property = fc.property(fc.array(item, { minLength: 10, maxLength: 10 }), async (items) => {
      const parts = items.map(({ literal, comment, quote }, index) => {
        const escaped = literal.replace(/['"\\]/g, "\\$&").replaceAll("\0", "\\u0000");
        const note = comment.replace(/[\0*\r\n]/g, "");
        return `${index === 0 ? "array(" : ","} /* ${note} */ ${quote}${escaped}${quote} -- ${note} \n,`;
      });
      const [values, expected] = [
        items.map(({ value }) => value),
        items.flatMap(({ literal, value }) => [literal, value]),
      ];
      const query = session.sparkSql(template([`select ${parts[0]}`, ...parts.slice(1), ") v"]), ...values);
      expect(await query.first()).toEqual({ v: expected });
      const column = session.range(1).select(() => ({ v: sparkExpr(template([...parts, ")"]), ...values) }));
      expect(await column.first()).toEqual({ v: expected });
    });
    await fc.assert(property, { seed: 1, numRuns: 20 });
  });
});
