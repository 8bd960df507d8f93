import { Prng } from "@volley/engine/lib/math/prng.js";
import { describe, expect, it } from "vitest";
import { TorrentBroadcast, type TorrentPeer } from "./torrent-broadcast.js";

class Downloader {
  readonly has = new Set<number>();
  readonly fetching = new Map<number, string | undefined>();
  readonly distrusts = new Set<string>();
  isDone = false;
  readonly executorId: string;

  constructor(executorId: string) {
    this.executorId = executorId;
  }

  status(): TorrentPeer {
    return {
      executorId: this.executorId,
      has: [...this.has],
      fetching: [...this.fetching].map(([piece, from]) => ({ piece, from })),
      distrusts: [...this.distrusts],
    };
  }
}

/**
 * Simulates executors that fetch in random order, and returns the number of pieces that the driver sent. `fails`
 * decides whether a fetch fails.
 */
function simulateBroadcast(
  executors: number,
  pieces: number,
  seed: number,
  fails: (from: string | undefined, random: Prng) => boolean = () => false,
): number {
  const random = new Prng(seed);
  const torrent = new TorrentBroadcast(pieces);
  const all = Array.from({ length: executors }, (_, index) => new Downloader(`e${index}`));
  let fromDriver = 0;
  for (let step = 0; all.some(({ isDone }) => !isDone); step++) {
    expect(step).toBeLessThan(executors * pieces * 60 + 1000);
    const one = all[random.nextInt(executors)]!;
    const arrives = random.nextDouble() < 0.5 && one.fetching.size > 0;
    if (arrives) {
      const places = [...one.fetching.entries()];
      const [piece, from] = places[random.nextInt(places.length)]!;
      one.fetching.delete(piece);
      const holder = all.find(({ executorId }) => executorId === from);
      expect(holder === undefined || holder.has.has(piece)).toBe(true);
      if (!fails(from, random)) one.has.add(piece);
      else if (from !== undefined) one.distrusts.add(from);
    } else if (one.fetching.size < 3) {
      const assignment = torrent.next(one.status(), step);
      if (assignment.kind === "piece") {
        expect(one.has.has(assignment.piece) || one.fetching.has(assignment.piece)).toBe(false);
        one.fetching.set(assignment.piece, assignment.from);
        if (assignment.from === undefined) fromDriver++;
      }
      if (one.has.size === pieces) one.isDone = true;
    }
  }
  for (const { has } of all) expect(has.size).toBe(pieces);
  return fromDriver;
}

describe("a torrent broadcast", () => {
  it.each([1, 2, 5, 20])("sends each piece from the driver once, with %i executors", (executors) => {
    for (let seed = 0; seed < 10; seed++) expect(simulateBroadcast(executors, 25, seed)).toBe(25);
  });

  it("works with one piece, or with fewer pieces than executors", () => {
    for (let seed = 0; seed < 40; seed++)
      expect([simulateBroadcast(6, 1, seed), simulateBroadcast(9, 4, seed)]).toEqual([1, 4]);
  });

  it("completes despite failed fetches, and falls back to the driver if no peer is trusted", () => {
    for (let seed = 0; seed < 15; seed++) {
      const flaky = (_: string | undefined, random: Prng) => random.nextDouble() < 0.2;
      expect(simulateBroadcast(5, 20, seed, flaky)).toBeLessThanOrEqual(5 * 20 * 2);
      expect(simulateBroadcast(5, 20, seed, (from) => from !== undefined)).toBe(100);
    }
  });

  it("does not wait for a stalled executor", () => {
    const torrent = new TorrentBroadcast(1);
    const idle = (executorId: string): TorrentPeer => ({ executorId, has: [], fetching: [], distrusts: [] });
    expect(torrent.next(idle("a"), 0)).toEqual({ kind: "piece", piece: 0, from: undefined });
    expect(torrent.next(idle("b"), 1_000)).toEqual({ kind: "wait" });
    expect(torrent.next(idle("b"), 3_000)).toEqual({ kind: "piece", piece: 0, from: undefined });
  });

  it("is done for an executor that has all pieces, and restarts if the executor drops them", () => {
    const torrent = new TorrentBroadcast(2);
    const status = { executorId: "a", fetching: [], distrusts: [] };
    expect(torrent.next({ ...status, has: [0, 1] }, 0)).toEqual({ kind: "done" });
    expect(torrent.next({ ...status, executorId: "b", has: [1] }, 0)).toEqual({ kind: "piece", piece: 0, from: "a" });
    expect(torrent.next({ ...status, has: [] }, 0)).toMatchObject({ kind: "piece" });
    torrent.forget("a");
    expect(torrent.next({ ...status, executorId: "b", has: [1] }, 0)).toEqual({
      kind: "piece",
      piece: 0,
      from: undefined,
    });
  });
});
