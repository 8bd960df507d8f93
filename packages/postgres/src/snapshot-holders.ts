/**
 * Keeps the snapshots of a context alive on few connections. An exported snapshot lasts as long as its transaction, and
 * each statement of a READ COMMITTED transaction has a new snapshot, so one transaction can export many.
 */

import type { VolleyContext } from "volley";
import { Connection } from "./connection.js";

/** A transaction's oldest snapshot delays vacuuming until all of them are released, so it accepts new ones only briefly. */
const SNAPSHOTS_PER_CONNECTION_MAX = 200;
const ACCEPTING_MS = 300_000;

export interface HeldSnapshot {
  readonly id: string;
  /** It can be called more than once. */
  release(): void;
}

interface Holder {
  readonly url: string;
  readonly connection: Promise<Connection>;
  readonly openedAtMs: number;
  readonly users: Set<object>;
  /** Resolves when the queries so far have ended, because a connection runs one at a time. */
  idle: Promise<unknown>;
  exportCount: number;
  hasFailed: boolean;
}

const contextToHolders = new WeakMap<VolleyContext, Set<Holder>>();
const unusedSnapshots = new FinalizationRegistry<HeldSnapshot>((snapshot) => snapshot.release());

/** Takes a snapshot of the database now. It lasts until it is released or the context stops, and does not keep Node running. */
export async function exportSnapshot(context: VolleyContext, url: string, purpose: string): Promise<HeldSnapshot> {
  const holders = holdersOf(context);
  const shared = [...holders].find((holder) => holder.url === url && isAccepting(holder));
  const holder = shared ?? openHolder(url, purpose);
  holders.add(holder);
  holder.exportCount++;
  const user = {};
  holder.users.add(user);
  const release = () => {
    if (holder.users.delete(user) && holder.users.size === 0 && holders.delete(holder)) close(holder);
  };
  try {
    const exported = holder.idle.then(async () =>
      (await holder.connection).query<[{ id: string }]>("SELECT pg_export_snapshot() AS id"),
    );
    holder.idle = Promise.allSettled([exported]);
    const [{ id }] = await exported;
    return { id, release };
  } catch (error) {
    holder.hasFailed = true;
    release();
    // The shared connection may have been lost while it was idle.
    if (shared !== undefined) return exportSnapshot(context, url, purpose);
    throw error;
  }
}

export function releaseWhenCollected(owner: object, snapshot: HeldSnapshot): void {
  unusedSnapshots.register(owner, snapshot);
}

function isAccepting({ hasFailed, exportCount, openedAtMs }: Holder): boolean {
  return !hasFailed && exportCount < SNAPSHOTS_PER_CONNECTION_MAX && performance.now() - openedAtMs < ACCEPTING_MS;
}

function openHolder(url: string, purpose: string): Holder {
  const connection = Connection.open(url, purpose).then(async (opened) => {
    (opened.client as unknown as { unref(): void }).unref();
    await opened.begin("BEGIN ISOLATION LEVEL READ COMMITTED, READ ONLY").catch((error: unknown) => {
      void opened.close();
      throw error;
    });
    return opened;
  });
  return {
    url,
    connection,
    openedAtMs: performance.now(),
    users: new Set(),
    idle: Promise.resolve(),
    exportCount: 0,
    hasFailed: false,
  };
}

function close({ connection }: Holder): void {
  // A failure to connect has been reported by `exportSnapshot`.
  connection.then((opened) => opened.close()).catch(() => {});
}

function holdersOf(context: VolleyContext): Set<Holder> {
  const known = contextToHolders.get(context);
  if (known !== undefined) return known;
  const holders = new Set<Holder>();
  contextToHolders.set(context, holders);
  context.addListener({ onApplicationEnd: () => holders.forEach(close) });
  return holders;
}
