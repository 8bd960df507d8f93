/**
 * Adds, edits, renames and deletes files, ends runs early, removes stored rows, changes the slots and runs two drivers at once.
 * Each rerun must equal a fresh read. Set SEEDS for other histories.
 */

import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect } from "vitest";
import { type RDD, TaskContext, VolleyContext } from "volley";
import { fileSystem } from "volley/extend";
import type { CloudServer } from "../kit/cloud-servers.ts";
import { itEachSeed } from "../kit/each-seed.ts";
import { temporaryDirectory } from "../kit/marker-files.ts";
import { startMemoryS3 } from "../kit/memory-s3.ts";
import { Random } from "../kit/random-choices.ts";
import { chooseSeeds } from "../kit/seeds.ts";

const ROUNDS = 8;
type Read = (vc: VolleyContext, path: string) => RDD<unknown>;
const READERS: Read[] = [
  (vc, path) => vc.csvFile(path, { pathColumn: "file" }),
  (vc, path) => vc.textFile(path),
  (vc, path) => vc.wholeTextFiles(path),
  (vc, path) => vc.union<unknown>([vc.csvFile(`${path}/[0-4]*`, { minPartitions: 6 }), vc.textFile(path, 5)]),
];

let s3: CloudServer;
let contexts: VolleyContext[];
beforeAll(async () => {
  s3 = await startMemoryS3();
  const options = { ...s3.options(), logLevel: "silent" } as const;
  contexts = await Promise.all([
    VolleyContext.create({ master: "local[2]", defaultParallelism: 2, ...options }),
    VolleyContext.create({ master: "local-cluster[2,1,256]", defaultParallelism: 5, ...options }),
  ]);
});
afterAll(async () => {
  await Promise.all(contexts.map((vc) => vc.stop()));
  await s3.stop();
});

describe.each(["disk", "S3"])("reruns on %s", (storage) => {
  itEachSeed(chooseSeeds("1-4"), "equal fresh runs, with the seed %i", async (seed) => {
    const random = new Random(seed);
    const root = storage === "S3" ? `${s3.root}/${seed}` : temporaryDirectory();
    const [input, path] = [`${root}/in`, `${root}/kept`];
    const [files, store] = [fileSystem(contexts[0]!).directory(input), fileSystem(contexts[0]!).directory(path)];
    const read = READERS[seed % READERS.length]!;
    const readsIndex = random.once(4);

    const newName = () => `${1 + random.int(9)}${random.int(100)}.csv${random.once(4) ? ".gz" : ""}`;
    function write(name: string) {
      const rows = random.list(random.pick([0, 1, 3, 60]), () => `${random.int(1e6)},"a\n${random.int(9)},b"\n`);
      const text = `id,note\n${rows.join("")}`;
      return files.write(name, name.endsWith(".gz") ? gzipSync(text) : Buffer.from(text));
    }
    async function change() {
      const name = random.pick(await files.list());
      const kind = random.pick(["add", "add", "edit", "rename", "delete"]);
      // Every pattern must match a file.
      if (kind === "add" || name === "0.csv") return write(kind === "edit" ? name : newName());
      if (kind === "edit") return write(name);
      const bytes = (await files.read(name))!;
      await files.remove(name);
      if (kind === "rename") await files.write(`${1 + random.int(9)}${name}`, bytes);
    }
    async function run(vc: VolleyContext, signal?: AbortSignal) {
      const seen = vc.longAccumulator();
      const marked = read(vc, input).map((row) => {
        seen.add(1);
        return { row, mark: crypto.randomUUID(), index: readsIndex ? TaskContext.get()!.partitionId : -1 };
      });
      const partitions = await (await marked.durable(path, { signal })).glom().collect();
      const rows = partitions.flat();
      expect(rows.map(({ row }) => row)).toEqual(await read(vc, input).collect());
      expect([Number(seen.value), new Set(rows.map(({ mark }) => mark)).size]).toEqual([rows.length, rows.length]);
      expect(rows.map(({ index }) => index)).toEqual(
        partitions.flatMap((own, at) => own.map(() => (readsIndex ? at : -1))),
      );
      return rows;
    }
    async function runPartly(vc: VolleyContext, tasks: number) {
      const killed = new AbortController();
      let ended = 0;
      const listener = { onTaskEnd: () => void (++ended === tasks && killed.abort()) };
      vc.addListener(listener);
      await run(vc, killed.signal).catch((error) => expect(error).toMatchObject({ code: "CANCELLED" }));
      vc.removeListener(listener);
    }

    for (const name of ["0.csv", ...random.list(6, newName)]) await write(name);
    for (let round = 0; round < ROUNDS; round++) {
      for (let changes = random.int(3); changes > 0; changes--) await change();
      if (random.once(2)) {
        await runPartly(random.pick(contexts), 1 + random.int(6));
        if (random.once(2)) await change();
      }
      const stored = await store.list();
      if (stored.length > 0 && random.once(5)) await store.remove(random.pick(stored));
      const drivers = random.once(3) ? contexts : [random.pick(contexts)];
      const [first, second = first] = await Promise.all(drivers.map((vc) => run(vc)));
      expect(second).toEqual(first);
      if (random.once(3)) expect(await run(random.pick(contexts))).toEqual(first);
    }
  });
});
