/** Expressions over the table of tables.ts: Spark's SQL text, and the typed call that must have the same values. */

import * as F from "volley/sql";

// biome-ignore lint/suspicious/noExplicitAny: types.test.ts checks the types
type Typed = (c: any) => F.Column;
export type Expression = readonly [text: string, typed?: Typed];

const CASTS: Record<string, string[]> = {
  int: ["x", "m", "b", "digits", "t", "big"],
  long: ["x", "t"],
  double: ["m", "digits", "t", "b"],
  decimal: ["x", "m", "digits"],
  "decimal(8, 1)": ["m", "i"],
  string: ["i", "m", "b", "d", "t", "xs", "words"],
  boolean: ["i", "x"],
  date: ["t", "iso", "d"],
  timestamp: ["iso", "d", "big", "x", "t"],
  timestamp_ntz: ["t", "wall", "d"],
};
const TRY_CASTS: Record<string, string[]> = {
  int: ["loose", "s"],
  byte: ["x", "digits"],
  double: ["loose"],
  "decimal(5, 1)": ["loose"],
  boolean: ["loose"],
  date: ["dmy", "loose"],
  timestamp: ["dmy"],
};
const PRINTED = [
  "yyyy-MM-dd HH:mm:ss.SSS",
  "yy M d H h hh a",
  "E EEE EEEE MMM MMMM",
  "yyyyMMdd'T'HH 'o''clock' SSSSSS",
];
const PARSED: Record<string, string[]> = {
  "dd/MMM/yyyy:HH:mm:ss Z": ["10/Oct/2000:13:55:36 -0700", "10/oct/2000:13:55:36 +0530", "10/Oct/2000:13:55:36"],
  "M/d/yy h:mm a": ["1/2/99 12:05 AM", "12/31/00 1:05 pm", "2/29/72 12:00 PM", "1/2/1999 1:05 PM", "1/2/99 13:05 PM"],
  "yyyy-MM-dd'T'HH:mm:ss.SSSXXX": [
    "2024-07-01T12:00:00.123Z",
    "2024-07-01T12:00:00.5+02:00",
    "2024-07-01T12:00:00.1234Z",
  ],
  "yyyy-MM-dd HH:mm:ss.SSSSSSSSSX": ["2024-07-01 12:00:00.123000789+02", "2024-07-01 12:00:00.1-0330"],
  "MMMM d, yyyy": ["March 5, 2024", "May 31, 2024", "Mar 5, 2024", "March  5, 2024"],
  "dd.MM hh:mm": ["31.12 12:30", "29.02 01:00", "01x01 01:00"],
  yyyyMMdd: ["20240229", "2024229", "20230229"],
  "yyyy Hmm": ["2024 930", "2024 1930"],
  "yyyy-MM": ["2024-02", "2024-13"],
};
const REGEXES = [",", String.raw`\s*,\s*`, String.raw`\.`, String.raw`[^\w\s]+`, "y.+", String.raw`(?i)^\s*ADA`];
const DATE_PARTS = {
  year: F.year,
  quarter: F.quarter,
  month: F.month,
  weekofyear: F.weekOfYear,
  dayofmonth: F.dayOfMonth,
  dayofweek: F.dayOfWeek,
  hour: F.hour,
  minute: F.minute,
};
const UNITS = ["YEAR", "quarter", "mm", "week", "day", "hour", "minute", "second"] as const;

const quote = (text: string) => `'${text.replace(/['\\]/g, "\\$&")}'`;
const each = <T>(items: readonly T[], create: (item: T) => Expression[]) => items.flatMap(create);
const pairs = (table: Record<string, string[]>) =>
  Object.entries(table).flatMap(([key, values]) => values.map((value) => [key, value] as const));
// biome-ignore lint/suspicious/noExplicitAny: as above
const byId = (c: any) => F.Window.partitionBy(c.k).orderBy(c.id);
const BY_ID = "over (partition by k order by id)";

/** The text of a number shows all of its digits, and the scale of a decimal. */
const exactly = ([text, typed]: Expression): Expression => {
  const shown = `cast(${text} as string)`;
  return typed === undefined ? [shown] : [shown, (c) => typed(c).cast("string")];
};
const JSON_TEXTS = [
  '{"a": 1, "b": ["x", null], "c": {"d": 1.5e7, "a b": true}, "e": {"k": "2024-02-29"}, "t": "2024-11-03T01:30:00"}',
  '{"A": 2, "b": [], "c": null, "other": 1}',
  "",
];
const JSON_SCHEMA = "a int, b array<string>, c struct<d: double, `a b`: boolean>";

const NUMBERS: Expression[] = [
  ["m / 3", (c) => c.m.div(3)],
  ["id / (m + 0.003)"],
  ["m / (m * m + 1) / 7", (c) => c.m.div(c.m.times(c.m).plus(1)).div(7)],
  ["cast(m as decimal(38, 18)) / cast(id as decimal(38, 18))"],
  ["m * 12345678901234.5678 / (big + 2)"],
  ["m / datediff(t, date '2020-01-01')"],
  ["m % 0.3 - m * 1.5"],
  ["m * x", (c) => c.m.times(c.x)],
  ["1.0 / 3.0"],
  ["try_divide(m, i)", (c) => F.tryDivide(c.m, c.i)],
  ["round(m / 2, 2)", (c) => F.round(c.m.div(2), 2)],
  ["round(m * 50, -1)"],
  ["round(m, 5)"],
  ["ceil(m) / 7"],
  ["round(id + 0.005D, 2)", (c) => F.round(c.id.plus(0.005), 2)],
  ["round(x * 0.575D, 3)"],
  ["round(x * 1.5e15, -14)"],
  ["round(x / 3, 16)"],
  ["round(-0.001D, 2)"],
  ["round(cast(x * 1.05 as float), 2)"],
  ["cast(id + 0.005D as decimal(5, 2))", (c) => c.id.plus(0.005).cast("decimal(5, 2)")],
  ["cast(x / 3 as decimal(38, 18))"],
  ["try_cast(x * 58.82D as decimal(3, 1))"],
  ["cast(x as float) * 3", (c) => c.x.cast("float").times(3)],
  ["cast(x as float) + m"],
  ["cast(x as float) * cast(m as float)"],
  ["coalesce(cast(x as float), 0.1)"],
  ["case when b then cast(x as float) else 1 end"],
  ["cast(id * 18 as tinyint) + 100"],
  ["x * 1e7", (c) => c.x.times(1e7)],
  ["x / 1e4"],
  ["x * 1e-20"],
  ["array(x * 1e7, sqrt(x))"],
  ["pmod(i, 4)", (c) => F.pmod(c.i, 4)],
  ["pmod(x, -2)"],
  ["pmod(m, 0.7)"],
  ["div(i, 2)", (c) => F.div(c.i, 2)],
  ["id + m div 0.3"],
  [`avg(m) ${BY_ID}`, (c) => F.avg(c.m).over(byId(c))],
  [`lag(id, 1, 1.7) ${BY_ID}`, (c) => F.lag(c.id, 1, 1.7).over(byId(c))],
  ["extract(second from t)"],
];

/** These have one value for each row. */
export const SCALARS: Expression[] = [
  ["iso > d", (c) => c.iso.gt(c.d)],
  ["iso <= date '2024-03-09'"],
  ["iso >= t", (c) => c.iso.ge(c.t)],
  ["iso > timestamp '2024-03-10T03:00:00Z'", (c) => c.iso.gt(new Date("2024-03-10T03:00:00Z"))],
  ["iso = timestamp '2024-03-10T04:00:00Z'", (c) => c.iso.eq(new Date("2024-03-10T04:00:00Z"))],
  ["wall between d and date '2024-07-01'"],
  ["id + i", () => F.col("id").plus(F.col("i"))],
  ["coalesce(words, array())", (c) => F.coalesce(c.words, F.array())],
  ["array()", () => F.array()],
  ["pi()", () => F.pi()],
  ["trim(both ' a,' from s)", (c) => F.trim(c.s, " a,")],
  ["trim(leading '0+' from digits)", (c) => F.ltrim(c.digits, "0+")],
  ["trim(trailing from s)"],
  ["element_at(array(p, p).u, -1)", (c) => F.elementAt(F.array(c.p, c.p).getField("u"), -1)],
  ...each(pairs(CASTS), ([type, name]) => [[`cast(${name} as ${type})`, (c) => c[name].cast(type)]]),
  ...each(pairs(TRY_CASTS), ([type, name]) => [[`try_cast(${name} as ${type})`, (c) => c[name].tryCast(type)]]),
  ...NUMBERS.map(exactly),
  ["cast(x as float) = 1.7"],
  ["cast(x as float) > 1.7D", (c) => c.x.cast("float").gt(1.7)],
  ["concat('0.5', id) = 0.5", (c) => F.concat("0.5", c.id).eq(0.5 as never)],
  ["digits between 1 and 10", (c) => c.digits.between(1, 10)],
  ["concat(id, '.04') in (1.0, 2.04)"],
  ["nullif(concat(id, '.04'), 1.0)"],
  ["'at ' || t || ' ' || x * 1e7"],
  ["concat_ws('|', array(x * 1e7), m)"],
  ["array(bigint(x), int(m), smallint(b), tinyint(i))"],
  ["string(double(digits) + float(m)) || boolean(i) || timestamp(iso)"],
  ["initcap(concat(s, ' ßx mcDONALD o\\'neil-éa'))", (c) => F.initcap(F.concat(c.s, " ßx mcDONALD o'neil-éa"))],
  ["sha2(s, 256)", (c) => F.sha2(c.s, 256)],
  ["hex(s)", (c) => F.hex(c.s)],
  ["hex(i)", (c) => F.hex(c.i)],
  ["months_between(t, d)", (c) => F.monthsBetween(c.t, c.d)],
  ["months_between(d, date '2023-11-30', false)"],
  ["months_between(iso, t)"],
  ["next_day(t, 'Sun')", (c) => F.nextDay(c.t, "Sun")],
  ["next_day(d, 'we')"],
  ["dayofyear(t)", (c) => F.dayOfYear(c.t)],
  ["date_part('DOW', d)"],
  ...each("year yearofweek quarter month week day dayofweek dow_iso doy hour minute".split(" "), (field) => [
    [`extract(${field} from t)`, (c) => F.extract(field, c.t)],
  ]),
  ["map('a', i, 'b', id)['a']", (c) => F.createMap("a", c.i, F.lit("b"), c.id).getItem("a")],
  ["array(p, p).u", (c) => F.array(c.p, c.p).getField("u")],
  [
    "to_json(struct(s, x * 1e7 as x, m, b, d, t, xs, byName, p))",
    (c) =>
      F.toJson(
        F.struct({ s: c.s, x: c.x.times(1e7), m: c.m, b: c.b, d: c.d, t: c.t, xs: c.xs, byName: c.byName, p: c.p }),
      ),
  ],
  ...each(JSON_TEXTS, (json) => [
    [`from_json(${quote(json)}, ${quote(JSON_SCHEMA)})`, () => F.fromJson(F.lit(json), JSON_SCHEMA)],
    [`to_json(from_json(${quote(json)}, 'struct<e: map<string, date>, t: timestamp>'))`],
    ...each(["$.a", "$.b[0]", "$.b", "$.c.d", "$.c['a b']", "$.e"], (path) => [
      [`get_json_object(${quote(json)}, ${quote(path)})`, () => F.getJsonObject(F.lit(json), path)],
    ]),
  ]),
  ["from_json(to_json(xs), 'array<bigint>')"],
  ["get_json_object(s, '$.a')"],
  [
    "sum(id) over (order by i range between 3 preceding and current row)",
    (c) => F.sum(c.id).over(F.Window.orderBy(c.i).rangeBetween(-3, F.Window.currentRow)),
  ],
  [
    "sum(id) over (order by d range between 30 preceding and unbounded following)",
    (c) => F.sum(c.id).over(F.Window.orderBy(c.d).rangeBetween(-30, F.Window.unboundedFollowing)),
  ],
  ["cast(i / 10 as int)", (c) => c.i.div(10).cast("int")],
  ["cast('12' as int) + cast(1.7 as int)", () => F.lit("12").cast("int").plus(F.lit(1.7).cast("int"))],
  ["cast(null as date)", () => F.lit(null).cast("date")],
  [
    "cast(cast(cast(cast(x as int) as string) as double) as long)",
    (c) => c.x.cast("int").cast("string").cast("double").cast("long"),
  ],
  ["cast(cast(s as binary) as string)"],
  ["cast(cast(m / 100 as decimal(2, 2)) as string)"],
  ["cast(cast(wall as timestamp_ntz) as timestamp)"],
  ["try_cast(concat('2024', substr('-02-29 x', 1, id * 3 - 3)) as date)"],

  ["concat(k, '-', i, d, t)", (c) => F.concat(c.k, "-", c.i, c.d, c.t)],
  ["concat(s)", (c) => F.concat(c.s)],
  ["concat_ws('|', k, i, words, xs, t)", (c) => F.concatWs("|", c.k, c.i, c.words, c.xs, c.t)],
  ["concat_ws('|', words)", (c) => F.concatWs("|", c.words)],
  ["concat_ws(k, s, null, 'z')"],
  ["contains(s, ',')", (c) => c.s.contains(",")],
  ["startswith(s, k)", (c) => c.s.startsWith(c.k)],
  ["endswith(s, '')", (c) => c.s.endsWith("")],
  ["instr(s, '😀') + instr(s, ',') + instr(s, '')"],
  ["length(s)", (c) => F.length(c.s)],
  ["lower(s)", (c) => F.lower(c.s)],
  ["upper(s)", (c) => F.upper(c.s)],
  ["lower(concat(k, 'Σ ΟΔΟΣ, ΣΑΣ Σ ΑΣΣ Α.Σ. ΑΣ.Α 1Σ İSTANBUL ', k, 'Σ'))"],
  ["upper(concat(k, ' straße'))"],
  ["trim(s)", (c) => F.trim(c.s)],
  ["lpad(s, 8, 'xy')", (c) => F.lpad(c.s, 8, "xy")],
  ["lpad(i, 2, '0')", (c) => F.lpad(c.i, 2, "0")],
  ["rpad(k, i)"],
  ["md5(s)"],
  ["replace(s, ',') || replace(s, '', 'x') || replace(s, 'a', k)"],
  ["translate(s, 'a,a😀', 'A;')", (c) => F.translate(c.s, "a,a😀", "A;")],
  ["translate(s, 'éa', '😀')", (c) => F.translate(c.s, "éa", "😀")],
  ...each(
    [
      [0, 2],
      [2, 5],
      [-3, 2],
      [-9, 4],
      [3, -1],
      [40, 1],
    ] as const,
    ([start, size]) => [[`substring(s, ${start}, ${size})`, (c) => F.substring(c.s, start, size)]],
  ),
  ["substr(s, i)", (c) => F.substring(c.s, c.i)],
  ["substr(s, id - 3, i)", (c) => F.substring(c.s, c.id.minus(3), c.i)],
  ...each(["%a%", "50\\%\\_%", "%\\\\", "_"], (pattern) => [[`s like ${quote(pattern)}`, (c) => c.s.like(pattern)]]),
  ["s not like k || '%'", (c) => c.s.like(F.concat(c.k, "%")).not()],
  ["s like '50!%%' escape '!' or s ilike '%ADA\\,%' escape '!'"],
  ...each(REGEXES, (regex) => [
    [`split(s, ${quote(regex)})`, (c) => F.split(c.s, regex)],
    [`s rlike ${quote(regex)}`, (c) => c.s.rlike(regex)],
    [`regexp_replace(s, ${quote(regex)}, '<$0>')`, (c) => F.regexpReplace(c.s, regex, "<$0>")],
  ]),
  ["rlike(s, '(?is)X.*Z')", (c) => c.s.rlike(/X.*Z/gis)],
  ["id > 1 and lower(s) not rlike '^a' or k regexp 'c'"],
  [
    String.raw`regexp_replace(s, r'(\w+), (\w+)', r'$2 \$1\\\n$1')`,
    (c) => F.regexpReplace(c.s, /(\w+), (\w+)/, String.raw`$2 \$1\\\n$1`),
  ],
  ["regexp_replace(s, 'a', k)", (c) => F.regexpReplace(c.s, "a", c.k)],
  ["regexp_replace(s, '[,a]', '')", (c) => F.regexpReplace(c.s, "[,a]", "")],
  ["regexp_extract(s, '(z)?([a-z]+),', 2)", (c) => F.regexpExtract(c.s, /(z)?([a-z]+),/, 2)],
  ["regexp_extract(s, '(z)?([a-z]+),')"],

  ...each(Object.entries(DATE_PARTS), ([name, typed]) =>
    each(["d", "t", "iso"], (column) => [[`${name}(${column})`, (c) => typed(c[column])]]),
  ),
  ["day(t)"],
  ["second(t)"],
  ["last_day(t)"],
  ["date(iso)"],
  ...each(PRINTED, (pattern) =>
    each(["t", "d", "iso"], (column) => [
      [`date_format(${column}, ${quote(pattern)})`, (c) => F.dateFormat(c[column], pattern)],
    ]),
  ),
  ...each(pairs(PARSED), ([pattern, text]) => [
    [`try_to_timestamp(${quote(text)}, ${quote(pattern)})`, () => F.tryToTimestamp(F.lit(text), pattern)],
  ]),
  ...each(["dd/MM/yyyy", "d/M/yyyy", "dd/MM/yy"], (pattern) => [
    [`try_to_date(dmy, '${pattern}')`, (c) => F.tryToDate(c.dmy, pattern)],
  ]),
  ["try_to_date(iso, \"yyyy-MM-dd'T'HH:mm:ssXXX\")", (c) => F.tryToDate(c.iso, "yyyy-MM-dd'T'HH:mm:ssXXX")],
  ...each(["iso", "t", "d"], (column) => [
    [`to_date(${column})`, (c) => F.toDate(c[column])],
    [`to_timestamp(${column})`, (c) => F.toTimestamp(c[column])],
  ]),
  ...each(["wall", "t", "d"], (column) => [
    [`to_date(${column}, 'yyyy-MM-dd HH:mm:ss')`, (c) => F.toDate(c[column], "yyyy-MM-dd HH:mm:ss")],
    [`to_timestamp(${column}, 'yyyy-MM-dd HH:mm:ss')`, (c) => F.toTimestamp(c[column], "yyyy-MM-dd HH:mm:ss")],
    [`unix_timestamp(${column})`, (c) => F.unixTimestamp(c[column])],
  ]),
  ["to_timestamp(big)", (c) => F.toTimestamp(c.big)],
  ["to_date(20240100 + id, 'yyyyMMdd')"],
  [
    "unix_timestamp(substr(wall, 1, 10), 'yyyy-MM-dd')",
    (c) => F.unixTimestamp(F.substring(c.wall, 1, 10), "yyyy-MM-dd"),
  ],
  [
    "to_timestamp(wall) > timestamp '2024-11-03 05:45:00Z'",
    (c) => F.toTimestamp(c.wall).gt(new Date("2024-11-03T05:45:00Z")),
  ],
  ["to_date(t) >= date '2024-03-10'", (c) => F.toDate(c.t).ge(new Date("2024-03-10"))],
  ["datediff(d, date '2024-03-01')", (c) => F.dateDiff(c.d, new Date("2024-03-01"))],
  ["from_unixtime(big)", (c) => F.fromUnixtime(c.big)],
  ["from_unixtime(x, 'yyyy HH:mm:ss')", (c) => F.fromUnixtime(c.x, "yyyy HH:mm:ss")],
  ["hour(from_unixtime(unix_timestamp(t) + 3600))"],
  ...each(UNITS, (unit) => [[`date_trunc('${unit}', t)`, (c) => F.dateTrunc(unit, c.t)]]),
  ["date_trunc('month', d)", (c) => F.dateTrunc("month", c.d)],
  ["date_add(d, i)", (c) => F.dateAdd(c.d, c.i)],
  ["date_sub(t, 1)", (c) => F.dateSub(c.t, 1)],
  ["add_months(d, 1)", (c) => F.addMonths(c.d, 1)],
  ["add_months(d, i)", (c) => F.addMonths(c.d, c.i)],
  ["datediff(t, d)", (c) => F.dateDiff(c.t, c.d)],
  ["t + interval 1 day"],
  ["current_date() = to_date(current_timestamp())", () => F.currentDate().eq(F.toDate(F.currentTimestamp()))],
  [
    "unix_timestamp() = unix_timestamp(current_timestamp)",
    () => F.unixTimestamp().eq(F.unixTimestamp(F.currentTimestamp())),
  ],

  ...each(["x", "m", "i"], (column) =>
    each(
      Object.entries({
        abs: F.abs,
        ceil: F.ceil,
        floor: F.floor,
        log: (x: F.Column<number>) => F.log(x),
        log10: F.log10,
        round: F.round,
      }),
      ([name, typed]) => [[`${name}(${column})`, (c) => typed(c[column])]],
    ),
  ),
  ["floor(big + 9007199254740993) % 10"],
  ["round(m, 1)", (c) => F.round(c.m, 1)],
  ["round(i, -1)", (c) => F.round(c.i, -1)],
  ["log(2, x)", (c) => F.log(2, c.x)],
  ["pow(x, i)", (c) => F.pow(c.x, c.i)],
  ["power(2, i)", (c) => F.pow(2, c.i)],
  ["ln(x)"],
  ["exp(i)"],
  ["sqrt(x)"],
  ["isnan(sqrt(x))"],
  ["try_divide(x, i)", (c) => F.tryDivide(c.x, c.i)],
  ["cast(x as float) / 3", (c) => c.x.cast("float").div(3)],
  ["i % 4", (c) => c.i.mod(4)],
  ["coalesce(i, big, 1)", (c) => F.coalesce(c.i, c.big, 1)],
  ["greatest(i, x)", (c) => F.greatest(c.i, c.x)],
  ["least(s, k)", (c) => F.least(c.s, c.k)],
  ["if(b, i, -1)"],
  ["ifnull(k, s)"],
  ["nvl(i, x)"],
  ["nullif(i, 3)"],
  ["isnull(i + 1)"],
  ["case when b then 'y' when i > 0 then k end", (c) => F.when(c.b, "y").when(c.i.gt(0), c.k)],
  ["i <=> 3 or !b", (c) => c.i.eqNullSafe(3).or(c.b.not())],
  ["k in ('a', \"c\") and i between -7 and 1L"],
  [String.raw`concat("a\"b", 'c\'d' 'e', '\t\u00e9\101\q\%', 'it''s', "''", r'\n') /* a /* nested */ comment */`],
  ["`i` - -1 + 1.5D + 1e2"],

  ["array(i, id, null)", (c) => F.array(c.i, c.id, null)],
  ["array_contains(xs, 3)", (c) => F.arrayContains(c.xs, 3)],
  ["array_contains(sort_array(xs), i - 1)", (c) => F.arrayContains(F.sortArray(c.xs), c.i.minus(1))],
  ["array_distinct(xs)", (c) => F.arrayDistinct(c.xs)],
  ["array_distinct(split(s, ','))", (c) => F.arrayDistinct(F.split(c.s, ","))],
  ["sort_array(words)", (c) => F.sortArray(c.words)],
  ["sort_array(xs, false)", (c) => F.sortArray(c.xs, false)],
  ["size(xs)", (c) => F.size(c.xs)],
  ["size(byName)", (c) => F.size(c.byName)],
  ["split(s, ',')[0]", (c) => F.split(c.s, ",").getItem(0)],
  ["array(k, s)[1]", (c) => F.array(c.k, c.s).getItem(1)],
  ["byName['a']", (c) => c.byName.getItem("a")],
  ["p['v']", (c) => c.p.getItem("v")],
  ["p.u", (c) => c.p.getField("u")],
  ["element_at(split(s, ','), -1)", (c) => F.elementAt(F.split(c.s, ","), -1)],
  ["element_at(array(k, s), 1)", (c) => F.elementAt(F.array(c.k, c.s), 1)],
  ["element_at(byName, k)", (c) => F.elementAt(c.byName, c.k)],
  ["struct(k, i + 1 as n)", (c) => F.struct({ k: c.k, n: c.i.plus(1) })],
  ["struct(p.u, 1)"],
  ["named_struct('a b', i, 'c', xs)"],
  ["named_struct('a', i).a"],

  ["row_number() over (order by i, id)", (c) => F.rowNumber().over(F.Window.orderBy(c.i, c.id))],
  ["rank() over (order by i desc)", (c) => F.rank().over(F.Window.orderBy(c.i.desc()))],
  ["dense_rank() over (order by i nulls last)", (c) => F.denseRank().over(F.Window.orderBy(c.i.nullsLast()))],
  [
    "sum(id) over (order by i asc, id rows between 1 preceding and current row)",
    (c) => F.sum(c.id).over(F.Window.orderBy(c.i.asc(), c.id).rowsBetween(-1, 0)),
  ],
  ["ntile(3) over (order by x)"],
  [`lag(i) ${BY_ID}`, (c) => F.lag(c.i).over(byId(c))],
  [`lead(x, 1, 9) ${BY_ID}`, (c) => F.lead(c.x, 1, 9).over(byId(c))],
  [`first(i) ${BY_ID}`, (c) => F.first(c.i).over(byId(c))],
  [`first(i, true) ${BY_ID}`, (c) => F.first(c.i, { ignoreNulls: true }).over(byId(c))],
  [`collect_list(i) ${BY_ID}`, (c) => F.collectList(c.i).over(byId(c))],
  [`sort_array(collect_set(b) ${BY_ID})`, (c) => F.sortArray(F.collectSet(c.b).over(byId(c)))],
  [`cast(avg(x) ${BY_ID} as int)`, (c) => F.avg(c.x).over(byId(c)).cast("int")],
];

/** These have one value for each `k`. */
export const AGGREGATES: Expression[] = [
  ...each(
    Object.entries<Typed>({
      avg: F.avg,
      count: F.count,
      max: F.max,
      min: F.min,
      median: F.median,
      stddev: F.stddev,
      sum: F.sum,
    }),
    ([name, typed]) => each(["i", "x"], (column) => [[`${name}(${column})`, (c) => typed(c[column])]]),
  ),
  exactly(["avg(m)", (c) => F.avg(c.m)]),
  exactly(["round(avg(m), 2)", (c) => F.round(F.avg(c.m), 2)]),
  exactly(["sum(m) / sum(id)", (c) => F.sum(c.m).div(F.sum(c.id))]),
  exactly(["sum(m) / count(*)", (c) => F.sum(c.m).div(F.count())]),
  exactly(["avg(distinct m / 3) filter (where id > 1)"]),
  ["percentile_approx(x, 0.5)", (c) => F.percentileApprox(c.x, 0.5)],
  ["percentile_approx(id, array(0, 0.34, 1), 100)", (c) => F.percentileApprox(c.id, [0, 0.34, 1], 100)],
  ["listagg(x * 1e7, '; ') within group (order by id desc)"],
  ["listagg(distinct i) within group (order by i)"],
  ["listagg(k, '-')", (c) => F.listagg(c.k, "-")],
  ["median(m)", (c) => F.median(c.m)],
  ["count(*)", () => F.count()],
  ["count(distinct i)", (c) => F.countDistinct(c.i)],
  ["count(distinct i + 1, b)", (c) => F.countDistinct(c.i.plus(1), c.b)],
  ["sort_array(collect_list(i))", (c) => F.sortArray(F.collectList(c.i))],
  ["size(collect_set(year(d)))", (c) => F.size(F.collectSet(F.year(c.d)))],
  ["concat_ws(',', sort_array(collect_set(s)))", (c) => F.concatWs(",", F.sortArray(F.collectSet(c.s)))],
  ["sort_array(collect_list(i) filter (where id > 2))"],
  ["first(if(id = 2, s, null), true)"],
  ["cast(sum(x) as int)", (c) => F.sum(c.x).cast("int")],
  ["date_format(max(t), 'yyyy-MM-dd HH')", (c) => F.dateFormat(F.max(c.t), "yyyy-MM-dd HH")],
  ["mean(i)"],
  ["variance(x)"],
  ["corr(id, x)"],
  ["sum(distinct id % 2)"],
];

/** Whole queries over the view `t`, whose rows are compared in order. */
export const QUERIES: readonly (readonly [text: string, typed?: (t: F.DataFrame) => F.DataFrame<object>])[] = [
  ["select id from t order by i, id limit 3", (t) => t.orderBy("i", "id").select("id").limit(3)],
  ["select id from t order by i desc, x asc nulls last, id;"],
  [
    "select id, explode(xs) as e from t order by id, e",
    (t) => t.select((c) => ({ id: c.id!, e: F.explode(c.xs!) })).orderBy("id", "e"),
  ],
  [
    "select id, explode_outer(split(s, ',')) e from t order by 1, 2",
    (t) => t.select((c) => ({ id: c.id!, e: F.explodeOuter(F.split(c.s!, ",")) })).orderBy("id", "e"),
  ],
  ["select explode_outer(xs) from t order by col"],
  ["select id, id * x as i from t order by abs(i) desc, id"],
  ["select k, sum(id) id from t group by k order by -id, k"],
  ["select 0 k, 0 a, 0 b union all select * from (select 7 a, 1 k) join (select 1 k, 5 b) using (k) order by k"],
  [
    "with u as (select id, i from t) select 0 i, 0 id, 0 z union all select * from u natural join (select 3 i, 9 z) order by id",
  ],
  [
    "select k, count(*) n from t where id < 0 group by rollup (k)",
    (t) =>
      t
        .where((c) => c.id!.lt(0))
        .rollup("k")
        .count(),
  ],
  ["select year(d) year, month(d) month, k name, t + interval 1 hour hour from t order by id"],
  ["select cast(t.m / 3 as string) third, count(*) n from t group by m / 3 order by third"],
  ["select cast(m / 3 as string) m from (select id, m / 3 as m from t) order by id"],
  ["select cast(e as string) e from t lateral view explode(array(round(1.005D, 2))) u as e where id = 1"],
  ["with v as (select id, k from t) select a from v u (a, b) order by a"],
  [
    "select row_number() over (order by monotonically_increasing_id()) n from t order by n",
    (t) => t.select(() => ({ n: F.rowNumber().over(F.Window.orderBy(F.monotonicallyIncreasingId())) })).orderBy("n"),
  ],
  [
    "select k from t where i > 0 order by id desc",
    (t) => (t.select("k") as F.DataFrame).where((c) => c.i!.gt(0)).orderBy((c) => c.id!.desc()),
  ],
  [
    "select id, e, w from t lateral view explode(xs) a as e lateral view outer explode(words) c w where id < 6 order by all",
  ],
  ["select id, col from t lateral view outer explode(split(s, ',')) parts order by id, parts.col"],
  ["select a.id from t a left semi join t b on a.id = b.i order by 1"],
  ["select id from t left anti join (select i as id from t) u using (id) order by id"],
  ["select k, grouping(k) g, count(*) n from t group by rollup (k) order by g, k"],
  [
    "select date_format(to_date(wall), 'yyyy') y, count(1) n from t group by date_format(to_date(wall), 'yyyy') order by y",
  ],
  ["select cast(x * 2 as int) / 2 h, count(*) n from t group by cast(x * 2 as int) having n > 0 order by h"],
  ["select cast(x as int), t.p.u from t where year(d) = 2024 order by id"],
  [
    "with u(n) as (select id from range(1, 4)) select n, (select max(i) from t) top from u where exists (select 1 from t where i = n) union all select 0, 0 order by n",
  ],
  ["select k, b, sum(i) n, grouping(b) g from t group by k, b grouping sets ((k, b), (k)) order by k, b, g"],
  [
    "select offset, 2 * offset limit, abs(end) e, desc d from (select id offset, i as end, k as desc from t) where offset > 1 order by desc desc, offset limit 3 offset 1",
  ],
  [
    "select do, case when check > 0 then left else order end c from (select id do, i check, k as left, s as order from t) order by do",
  ],
  ["select i, id from t distribute by i sort by i, id desc"],
  ["select id from t where id = 2 distribute by id"],
  ["select i from t where i = 3 sort by i desc limit 1"],
  ["select now() = current_timestamp() a, curdate() = current_date() b, random() < 1 c"],
  ["select * from values (1, 'a'), (null, 'b') as v(n, s) order by n -- the end"],
  [
    "select count(distinct n) n, min(n) >= 0 ok from (select monotonically_increasing_id() n from t)",
    (t) =>
      t
        .select(() => ({ n: F.monotonicallyIncreasingId() }))
        .agg((c) => ({ n: F.countDistinct(c.n), ok: F.min(c.n).ge(0) })),
  ],
];
