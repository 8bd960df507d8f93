/** Expressions that only the typed API has, over the table of samples.ts: Spark's SQL text, and the typed call. */

import type * as Sql from "volley/sql";

// biome-ignore lint/suspicious/noExplicitAny: types.test.ts checks the types
type Typed = (c: any, F: typeof Sql) => Sql.Column;
type Numbers = Sql.Column<(number | null)[] | null>;
type ByName = Sql.Column<Map<string, number | null> | null>;

export const CALLBACKS: (readonly [text: string, typed: Typed])[] = [
  ["transform(ds, v -> round(v, 0))", (c, F) => F.transform(c.ds as Numbers, (v) => F.round(v, 0))],
  ["transform(xs, (v, j) -> v * j + n)", (c, F) => F.transform(c.xs as Numbers, (v, j) => v.times(j).plus(c.n))],
  [
    "transform(xs, v -> transform(ys, w -> v - w))",
    (c, F) => F.transform(c.xs as Numbers, (v) => F.transform(c.ys as Numbers, (w) => v.minus(w))),
  ],
  [
    "transform(xs, v -> cast(v / m as string))",
    (c, F) => F.transform(c.xs as Numbers, (v) => v.div(c.m).cast("string")),
  ],
  ["filter(xs, v -> v > 1)", (c, F) => F.filter(c.xs as Numbers, (v) => v.gt(1))],
  ["filter(xs, (v, j) -> j < n)", (c, F) => F.filter(c.xs as Numbers, (_, j) => j.lt(c.n))],
  ["exists(xs, v -> v > 2)", (c, F) => F.exists(c.xs as Numbers, (v) => v.gt(2))],
  ["exists(xs, v -> v > 4)", (c, F) => F.exists(c.xs as Numbers, (v) => v.gt(4))],
  ["forall(xs, v -> v > 0)", (c, F) => F.forall(c.xs as Numbers, (v) => v.gt(0))],
  [
    "aggregate(xs, n, (a, v) -> a * 2 + v)",
    (c, F) => F.aggregate(c.xs as Numbers, c.n as Sql.Column<number | null>, (a, v) => a.times(2).plus(v)),
  ],
  [
    "aggregate(es, 0D, (a, v) -> a + v, a -> a * 3)",
    (c, F) =>
      F.aggregate(
        c.es as Numbers,
        F.lit<number | null>(0),
        (a, v) => a.plus(v),
        (a) => a.times(3),
      ),
  ],
  [
    "aggregate(xs, '', (a, v) -> concat_ws('/', a, v))",
    (c, F) => F.aggregate(c.xs as Numbers, F.lit(""), (a, v) => F.concatWs("/", a, v)),
  ],
  [
    "zip_with(xs, ys, (v, w) -> coalesce(v, w))",
    (c, F) => F.zipWith(c.xs as Numbers, c.ys as Numbers, (v, w) => F.coalesce(v, w)),
  ],
  [
    "map_filter(byName, (key, v) -> v > 1 or key = 'a')",
    (c, F) => F.mapFilter(c.byName as ByName, (key, v) => v.gt(1).or(key.eq("a"))),
  ],
  [
    "transform_values(byName, (key, v) -> concat(key, v))",
    (c, F) => F.transformValues(c.byName as ByName, (key, v) => F.concat(key, v)),
  ],
  ["s ilike '%A,_A%'", (c) => c.s.ilike("%A,_A%")],
  ["s ilike 'É%'", (c) => c.s.ilike("É%")],
  [
    "if(box is null, null, struct(s as u, box.w as w, n + 1 as z))",
    (c) => c.box.withField("u", c.s).withField("z", c.n.plus(1)),
  ],
  [
    "if(box is null, null, struct(if(box.w is null, null, struct(n as a, box.w.b as b)) as w))",
    (c) => c.box.dropFields("u").withField("w.a", c.n),
  ],
  ["to_json(if(box is null, null, struct(box.u as u)))", (c, F) => F.toJson(c.box.dropFields("w"))],
  ["if(box is null, null, n) * 2", (c) => c.box.withField("z", c.n).getField("z").times(2)],
  [
    "if(box is null, null, struct(if(box.w is null, null, struct(box.w.b as b)) as w))",
    (c) => c.box.dropFields("u", "w.a", "none"),
  ],
];
