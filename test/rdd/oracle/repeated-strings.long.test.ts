/**
 * Cached string columns with few distinct values are dictionary-encoded. Every operator must return the same result as
 * for arrays.
 */

import { expect, it } from "vitest";
import { StorageLevel } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

interface Order {
  id: number;
  country: string;
  day: string | null;
  at: { place: string; tags: string[] };
  state?: string;
}

const COUNTRIES = [
  "CH",
  "DE",
  "",
  "Österreich",
  "日本",
  "a country of a rather long name",
  "a country of a rather tall name",
];
const ROWS: readonly Order[] = Array.from({ length: 20_000 }, (_, id) => ({
  id,
  country: COUNTRIES[((id * id) % 11) % COUNTRIES.length]!,
  day: id % 13 === 0 ? null : `2026-${id % 12}-${id % 28}`,
  at: { place: `place ${id % 300}`, tags: [`tag ${id % 5}`, "all"].slice(id % 3 === 0 ? 1 : 0) },
  ...(id % 4 === 0 ? { state: id % 8 === 0 ? "sent" : "paid" } : {}),
}));

function countsBy<K>(key: (row: Order) => K): Map<K, number> {
  const counts = new Map<K, number>();
  for (const row of ROWS) counts.set(key(row), (counts.get(key(row)) ?? 0) + 1);
  return counts;
}

onEveryMaster("cached rows with repeated strings", (context) => {
  const cached = () => {
    const make = (id: number) => rows[id]!;
    const rows = ROWS;
    return context().range(0, ROWS.length, 1, 3).map(make).persist(StorageLevel.MEMORY_AND_DISK);
  };

  it("round-trip, as whole rows and by field", { timeout: 60_000 }, async () => {
    const orders = cached();
    expect(await orders.collect()).toEqual(ROWS);
    expect(await orders.collect()).toEqual(ROWS);
    expect(await orders.map(({ country }) => country).collect()).toEqual(ROWS.map(({ country }) => country));
    expect(await orders.map(({ at }) => at.place).collect()).toEqual(ROWS.map(({ at }) => at.place));
    expect(await orders.map((row) => row.state).collect()).toEqual(ROWS.map((row) => row.state));
    expect(await orders.flatMap(({ at }) => at.tags).countByValue()).toEqual(
      new Map(
        ["tag 0", "tag 1", "tag 2", "tag 3", "tag 4", "all"].map((tag) => [
          tag,
          ROWS.flatMap(({ at }) => at.tags).filter((own) => own === tag).length,
        ]),
      ),
    );
    const table = await orders.toArrow();
    expect(`${table.schema}`).not.toContain("Dictionary");
    expect([...(table.getChild("country") ?? [])]).toEqual(ROWS.map(({ country }) => country));
  });

  it("are filtered", { timeout: 60_000 }, async () => {
    const orders = cached();
    const ids = (of: (row: Order) => boolean) => ROWS.filter(of).map(({ id }) => id);
    expect(
      await orders
        .filter((row) => row.country === "CH")
        .map(({ id }) => id)
        .collect(),
    ).toEqual(ids((row) => row.country === "CH"));
    expect(
      await orders
        .filter((row) => row.country !== "")
        .map(({ id }) => id)
        .collect(),
    ).toEqual(ids((row) => row.country !== ""));
    expect(await orders.filter((row) => row.country === "none").count()).toBe(0);
    expect(
      await orders
        .filter((row) => row.day === "2026-1-1" || row.country === "日本")
        .map(({ id }) => id)
        .collect(),
    ).toEqual(ids((row) => row.day === "2026-1-1" || row.country === "日本"));
    expect(await orders.filter((row) => row.at.place === "place 299").collect()).toEqual(
      ROWS.filter((row) => row.at.place === "place 299"),
    );
    expect(await orders.filter((row) => row.state === "paid").collect()).toEqual(
      ROWS.filter((row) => row.state === "paid"),
    );
    expect(await orders.filter((row) => row.country.startsWith("a country")).collect()).toEqual(
      ROWS.filter((row) => row.country.startsWith("a country")),
    );
    const again = orders.filter((row) => row.country === "DE").cache();
    expect(await again.collect()).toEqual(ROWS.filter((row) => row.country === "DE"));
    expect(await again.filter((row) => row.at.place === "place 5").count()).toBe(
      ROWS.filter((row) => row.country === "DE" && row.at.place === "place 5").length,
    );
    const isNull = orders.filter((row) => row.day === "" || row.state === "");
    expect(await isNull.count()).toBe(0);
    const others = (row: Order) => row.day !== "2026-1-1" && row.state !== "sent";
    expect(await orders.filter((row) => row.day !== "2026-1-1" && row.state !== "sent").count()).toBe(
      ROWS.filter(others).length,
    );
  });

  it("are keys", { timeout: 60_000 }, async () => {
    const orders = cached();
    const byCountry = countsBy(({ country }) => country);
    const sorted = <V>(pairs: readonly (readonly [string, V])[]) => [...pairs].sort(([a], [b]) => (a < b ? -1 : 1));
    const pairs = orders.map((row): [string, number] => [row.country, 1]);
    expect(sorted(await pairs.reduceByKey((a, b) => a + b).collect())).toEqual(sorted([...byCountry]));
    expect(
      sorted(
        await pairs
          .groupByKey()
          .mapValues((all) => [...all].length)
          .collect(),
      ),
    ).toEqual(sorted([...byCountry]));
    expect(await orders.map(({ country }) => country).countByValue()).toEqual(byCountry);
    expect(await orders.map(({ day }) => day).countByValue()).toEqual(countsBy(({ day }) => day));
    expect(
      (
        await orders
          .map(({ at }) => at.place)
          .distinct()
          .collect()
      ).sort(),
    ).toEqual([...countsBy(({ at }) => at.place).keys()].sort());
    const tuples = await orders.map((row): [string, number] => [`${row.country}`, row.id % 3]).countByValue();
    expect(tuples.size).toBe(new Set(ROWS.map((row) => `${row.country}/${row.id % 3}`)).size);
    const places = context().parallelize(
      [
        ["CH", 1],
        ["日本", 2],
        ["none", 3],
      ] as [string, number][],
      2,
    );
    const joined = await orders
      .map((row): [string, number] => [row.country, row.id])
      .join(places)
      .collect();
    expect(joined.map(([, [id]]) => id).sort((a, b) => a - b)).toEqual(
      ROWS.filter(({ country }) => country === "CH" || country === "日本").map(({ id }) => id),
    );
    expect(
      await orders
        .map((row): [string, number] => [row.country, row.id])
        .subtractByKey(places)
        .count(),
    ).toBe(ROWS.filter(({ country }) => country !== "CH" && country !== "日本").length);
  });

  it("are sorted", { timeout: 60_000 }, async () => {
    const orders = cached();
    const order = (a: Order, b: Order) => (a.at.place < b.at.place ? -1 : a.at.place > b.at.place ? 1 : a.id - b.id);
    expect(await orders.sortBy((row) => row.at.place).collect()).toEqual([...ROWS].sort(order));
    expect(
      await orders
        .map((row): [string, string] => [row.country, row.at.place])
        .sortByKey()
        .values()
        .collect(),
    ).toEqual(
      [...ROWS]
        .sort((a, b) => (a.country < b.country ? -1 : a.country > b.country ? 1 : a.id - b.id))
        .map(({ at }) => at.place),
    );
  });
});
