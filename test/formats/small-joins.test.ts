/** The automatic broadcast of a small side of a join before a save. The oracle is a join of arrays. */

import { existsSync, writeFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { type RDD, TaskContext, VolleyContext, type VolleyListener } from "volley";
import { createSource } from "volley/extend";
import { startFixture } from "./kit.ts";

const { vc, newPath } = await startFixture({ master: "local-cluster[2,1,512]" });

type Pair = [number, { id: number }];
type Joined = RDD<[number, [Pair[1] | undefined, Pair[1] | undefined]]>;

const LARGE = Array.from({ length: 3000 }, (_, id): Pair => [(id * 7) % 50, { id }]);
/** Some keys occur twice, some are missing, and some have no match. */
const SMALL = Array.from({ length: 60 }, (_, id): Pair => [20 + (id % 40), { id }]);

function joinArrays(left: Pair[], right: Pair[], method: string): string[] {
  const unmatched = (side: Pair[], other: Pair[]) => side.filter(([key]) => !other.some(([each]) => each === key));
  return [
    ...left.flatMap(([key, a]) => right.filter(([each]) => each === key).map(([, b]) => `${a.id} ${b.id}`)),
    ...(/left|full/.test(method) ? unmatched(left, right).map(([, a]) => `${a.id} undefined`) : []),
    ...(/right|full/.test(method) ? unmatched(right, left).map(([, b]) => `undefined ${b.id}`) : []),
  ].sort();
}

const labeled = (joined: Joined) => joined.map(([, [a, b]]) => ({ text: `${a?.id} ${b?.id}` }));

async function save(rows: RDD<{ text: string }>) {
  const { context } = rows;
  let isBroadcast = false;
  const listener: VolleyListener = {
    onEvent(event) {
      if (event.kind === "log" && event.message.includes("broadcasts a side of")) isBroadcast = true;
    },
  };
  context.addListener(listener);
  onTestFinished(() => context.removeListener(listener));
  const path = newPath();
  await rows.saveAsParquetFile(path);
  const saved = await context.parquetFile<{ text: string }>(path).collect();
  return { isBroadcast, rows: saved.map(({ text }) => text).sort() };
}

describe.each(["join", "leftOuterJoin", "rightOuterJoin", "fullOuterJoin"] as const)("%s", (method) => {
  it.each(["left", "right"])(
    "has the same rows if the %s side is small, and broadcasts no side that it preserves",
    async (side) => {
      const [large, small] = [vc.parallelize(LARGE, 4), vc.parallelize(SMALL, 2)];
      const joined = (side === "left" ? small[method](large) : large[method](small)) as Joined;
      const { isBroadcast, rows } = await save(labeled(joined));
      expect(rows).toEqual(side === "left" ? joinArrays(SMALL, LARGE, method) : joinArrays(LARGE, SMALL, method));
      if (method === "fullOuterJoin") expect(isBroadcast).toBe(false);
      else if (!method.startsWith(side)) expect(isBroadcast).toBe(true);
    },
  );
});

it("shuffles both sides if a precondition fails", async () => {
  const large = () => vc.parallelize(LARGE, 4);
  const small = () => vc.parallelize(SMALL, 2);
  const seen = vc.longAccumulator();
  const counted = large().filter(() => seen.add(1) === undefined);
  const wide = vc.range(0, 20_000, 1, 2).map((id): Pair => [id, { id, text: `${id} `.repeat(10) } as Pair[1]]);
  const modifying = large()
    .join(small())
    .map(([, [, user]]) => ({ text: `${user.id++}` }));
  const variants = [
    labeled(large().join(small(), 4)),
    labeled(large().join(small()).cache()),
    labeled(
      large()
        .join(small())
        .mapPartitions((pairs) => pairs),
    ),
    labeled(large().coalesce(1).join(vc.parallelize(SMALL, 1))),
    labeled(counted.join(small())),
    labeled(large().join(wide)),
    modifying,
  ];
  for (const rows of variants) expect((await save(rows)).isBroadcast).toBe(false);
  expect(seen.value).toBe(LARGE.length);
});

it("shows the decision in the plan of a save", async () => {
  const [large, small] = [vc.parallelize(LARGE, 4), vc.parallelize(SMALL, 2)];
  const rows = labeled(large.join(small));
  expect(await rows.explain({ action: "save" })).toMatch(/2 stages.*automatic broadcast join/s);
  for (const plan of [await rows.explain(), await labeled(large.join(small, 4)).explain({ action: "save" })]) {
    expect(plan).toContain("3 stages");
    expect(plan).not.toContain("broadcast");
  }
  expect(await save(rows)).toEqual({ isBroadcast: true, rows: joinArrays(LARGE, SMALL, "join") });
});

it("can be switched off", async () => {
  await using plain = await VolleyContext.create({ master: "local", optimize: { disable: ["broadcastSmallSide"] } });
  const { isBroadcast } = await save(labeled(plain.parallelize(LARGE, 4).join(plain.parallelize(SMALL, 2))));
  expect(isBroadcast).toBe(false);
});

it("keeps its decision and every row when an executor dies with a part of the small side", async () => {
  const marker = newPath();
  const large = createSource(vc, [0, 1, 2, 3], function* (part) {
    if (part === 3 && !existsSync(marker) && TaskContext.get()!.attemptNumber === 0) {
      writeFileSync(marker, "");
      process.kill(process.pid, "SIGKILL");
    }
    yield* LARGE.filter((_, at) => at % 4 === part);
  });
  expect(await save(labeled(large.join(vc.parallelize(SMALL, 2))))).toEqual({
    isBroadcast: true,
    rows: joinArrays(LARGE, SMALL, "join"),
  });
  expect(existsSync(marker)).toBe(true);
});
