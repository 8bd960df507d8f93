/** Draws merges and scripts of statements. The merges are valid in both Spark's SQL and DuckDB's. */

import { Prng } from "@volley/engine/lib/math/prng.js";

export const COLUMNS = "(id int, n bigint, label string, part int)";

export class Generator {
  readonly #random: Prng;

  constructor(seed: number) {
    this.#random = Prng.fromParts(seed, 0);
  }

  pick<T>(...items: T[]): T {
    return items[this.#random.nextInt(items.length)] as T;
  }

  /** Returns a query with the columns of COLUMNS. Its keys may be null or repeated. */
  rows(count: number): string {
    const number = (limit: number) => (this.#random.nextInt(7) === 0 ? "null" : this.#random.nextInt(limit));
    const row = () => `(${number(9)}, ${number(20)}, ${this.pick("'a'", "'b'", "''", "null")}, ${number(3)})`;
    const values = Array.from({ length: Math.max(1, count) }, row).join(", ");
    return `select cast(a as int) as id, cast(b as bigint) as n, cast(c as string) as label, cast(d as int) as part
      from (values ${values}) as v(a, b, c, d)${count === 0 ? " where false" : ""}`;
  }

  merge() {
    const on = this.pick(
      "t.id = s.id",
      "t.id is not distinct from s.id",
      "s.id = t.id and t.part = s.part",
      "t.part is not distinct from s.part and t.id = s.id + 1",
      "t.id = s.n and t.n > 4",
      "t.id = s.id or t.n = s.n",
      "t.id = s.id and t.n < s.n",
    );
    const matched = this.#clauses(
      "matched",
      ["t.n < s.n", "s.label = 'a'", "t.label <> s.label"],
      ["delete", "update set *", "update set n = t.n + s.n, part = s.part", "update set id = t.n, n = t.id"],
    );
    const inserting = this.#clauses(
      "not matched",
      ["s.n > 9", "s.id is not null"],
      ["insert *", "insert (n, id) values (s.id, s.n)", "insert (id, label) values (s.id, 'new')"],
    );
    const bySource = this.#clauses(
      "not matched by source",
      ["t.n > 9", "t.part = 1"],
      ["delete", "update set label = null, n = t.n + 1", "update set part = 2"],
    );
    const clauses = [...matched, ...inserting, ...bySource].join(" ") || "when not matched then insert *";
    const source = this.rows(this.pick(0, 2, 3, 4, 5, 6));
    return {
      on,
      source,
      allowsTwoMatches: matched.length + bySource.length === 0 || matched[0] === "when matched then delete",
      into: (table: string, using = `(${source})`) =>
        `merge into ${table} as t using ${using} as s on ${on} ${clauses}`,
    };
  }

  /** Returns a change of a table with COLUMNS that is partitioned by `part`. It may be invalid. */
  statement(table: string): string {
    const condition = this.pick("id < 4", "n % 2 = 0", "label <=> null", "part = 1 or id is null", "id not in (1, 2)");
    const value = this.pick("3.5", "-2.7D", "'12'", "'x'", "3000000000", "null");
    const merge = this.merge().into(table);
    return this.pick(
      merge,
      merge,
      merge,
      `insert into ${table} ${this.rows(4)}`,
      `insert into ${table} (n, id) values (9007199254740993, ${value})`,
      `insert overwrite ${table} partition (part = 1) select id, n, label from (${this.rows(this.pick(0, 3))})`,
      `insert overwrite table ${table} partition (part) ${this.rows(5)}`,
      `update ${table} set n = ${this.pick("n / 3", "id * 1.5", "'7'")}, label = n where ${condition}`,
      `delete from ${table} where ${condition}`,
    );
  }

  #clauses(kind: string, conditions: string[], effects: string[]): string[] {
    const length = this.pick(0, 1, 1, 2);
    return Array.from({ length }, (_, index) => {
      const hasCondition = index < length - 1 || this.pick(true, false);
      return `when ${kind}${hasCondition ? ` and ${this.pick(...conditions)}` : ""} then ${this.pick(...effects)}`;
    });
  }
}
