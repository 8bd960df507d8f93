/**
 * Whatever a successful writer has committed stays readable, wherever another writer is paused or killed. Writer A is
 * stopped before its first request, then before its second, and so on. Its lease expires, and writer B runs. Then A goes
 * on, unless it was killed. The target must hold a result that the writers' outcomes allow, and accept the next save.
 */

import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { VolleyContext, VolleyError, type VolleyOptions } from "volley";
import { SqlSession } from "volley/sql";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { OPERATIONS, type Operation, type Row, type Writer } from "./operations.ts";
import { type Selection, tryPoints } from "./parts.ts";
import type { Gate, Place } from "./places.ts";

type Fate = "paused" | "killed";
export type OperationName = keyof typeof OPERATIONS;

const TIMEOUT_MS = 900_000;
/** A failure is no excuse for a raw error of the storage. */
const RAW_ERROR = /ENOENT|ENOTEMPTY|status 4\d\d/;

/** These requests change nothing, so a kill before one leaves the same state as a kill before the next change. */
const READ = /^(GET|HEAD|lstat|readdir) /;

const rowsOf = (writer: string, days: string[]) => days.map((day) => ({ id: day, day, writer }));
const textOf = (rows: readonly Row[]) => String(rows.map(({ writer, id, day }) => `${writer}:${id}:${day}`).sort());
const errorOf = (action: Promise<unknown>) =>
  action.then(
    () => undefined,
    (error: Error) => error,
  );

/** Stops a writer before one of its requests, and holds the later ones too. */
class Interruption {
  request: string | undefined;
  readonly reached: Promise<void>;
  readonly #released: Promise<boolean>;
  readonly #fate: Fate;
  #remaining: number;
  #reach = () => {};
  release = (_isAlive: boolean) => {};

  constructor(point: number, fate: Fate) {
    this.#fate = fate;
    this.#remaining = point;
    this.reached = new Promise((resolve) => {
      this.#reach = resolve;
    });
    this.#released = new Promise((resolve) => {
      this.release = resolve;
    });
  }

  async pass(request: string, isSelected: boolean): Promise<boolean> {
    const isPoint = isSelected && !(this.#fate === "killed" && READ.test(request));
    if (this.request === undefined && (!isPoint || this.#remaining-- > 0)) return true;
    this.request ??= request;
    this.#reach();
    return this.#released;
  }
}

export function testCommits(
  open: (gate: Gate) => Promise<Place>,
  names: readonly OperationName[],
  { points = /./, parts }: Selection,
): void {
  let place: Place;
  let interruption: Interruption;
  let a: Writer;
  let b: Writer;
  let cases = 0;

  async function startWriter(name: string, days: string[], options: VolleyOptions): Promise<Writer> {
    const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent", maxTaskAttempts: 1, ...options });
    return { name, vc, session: await SqlSession.create(vc), rows: rowsOf(name, days) };
  }

  beforeAll(async () => {
    // A killed writer warns that it cannot clean up.
    vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    place = await open((request) => interruption.pass(request, points.test(request)));
    a = await startWriter("A", ["mon", "tue"], place.gatedOptions);
    b = await startWriter("B", ["mon", "wed"], place.options);
  }, INSTALL_TIMEOUT_MS);
  afterAll(async () => {
    await Promise.all([a?.vc.stop(), b?.vc.stop()]);
    await place?.stop();
  });

  /** Returns what is wrong after A has been stopped at the current interruption. */
  async function problemOf(operation: Operation, fate: Fate): Promise<string | undefined> {
    const directory = `${place.root}/case-${++cases}`;
    const target = `${directory}/target`;
    const { retry = operation, next = operation } = operation;
    const first = { ...b, rows: rowsOf("first", ["mon", "tue", "wed"]) };
    const before = (await operation.prepare?.(first, target)) ?? [];
    const runOfA = errorOf(place.gated(() => operation.run(a, target)));
    await Promise.race([runOfA, interruption.reached]);
    if (fate === "killed") {
      interruption.release(false);
      await runOfA;
      await place.abortUploads(directory);
    }
    await place.expireLeases(directory);
    const errorOfB = await errorOf(retry.run(b, target));
    interruption.release(true);
    const errorOfA = await runOfA;
    if (interruption.request === undefined && errorOfA !== undefined) return `A failed by itself: ${errorOfA.message}`;
    if (fate === "paused" && errorOfA !== undefined && (!VolleyError.is(errorOfA) || RAW_ERROR.test(errorOfA.message)))
      return `A failed with a raw error: ${errorOfA.message}`;

    const afterA = operation.apply(before, a);
    const afterB = retry.apply(before, b);
    const allowed: (readonly Row[] | undefined)[] = [];
    const mayHaveCommitted = errorOfA === undefined || fate === "killed";
    if (errorOfB === undefined && errorOfA !== undefined) allowed.push(afterB);
    if (errorOfB === undefined && mayHaveCommitted)
      allowed.push(afterA && retry.apply(afterA, b), afterB && operation.apply(afterB, a));
    if (errorOfB !== undefined && mayHaveCommitted && afterA && !retry.apply(afterA, b)) allowed.push(afterA);
    const found = await operation.read(b.vc, target);
    if (!allowed.some((rows) => rows !== undefined && textOf(rows) === textOf(found)))
      return `found [${textOf(found)}] after A: ${errorOfA?.message ?? "saved"}; B: ${errorOfB?.message ?? "saved"}`;

    const last = { ...b, rows: rowsOf("last", ["thu"]) };
    await place.expireLeases(directory);
    await next.run(last, target);
    const final = textOf(await operation.read(b.vc, target));
    return final === textOf(next.apply(found, last)!) ? undefined : `found [${final}] after the next save`;
  }

  const tests = names.flatMap((name) => (["paused", "killed"] as const).map((fate) => [name, fate] as const));
  it.each(tests.map((test, index) => [...test, index] as const))(
    "%s: a writer that is %s before any request damages nothing",
    async (name, fate, index) => {
      const problems: string[] = [];
      const hasReached = await tryPoints(parts, index, async (point) => {
        interruption = new Interruption(point, fate);
        const problem = await problemOf(OPERATIONS[name], fate).catch(String);
        if (problem !== undefined) problems.push(`point ${point}, ${interruption.request}: ${problem}`);
        return interruption.request !== undefined;
      });
      expect(problems).toEqual([]);
      expect(hasReached).toBe(true);
    },
    TIMEOUT_MS,
  );
}
