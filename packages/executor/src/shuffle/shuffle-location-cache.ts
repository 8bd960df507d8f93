/** Caches map output locations until an output is lost, which the driver signals with a higher shuffle version. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { ExecutorAddress, LocationsReply, MapStatus } from "@volley/engine/wire/messages.js";

export interface ShuffleLocations {
  readonly complete: boolean;
  /** Sorted by map partition. */
  readonly outputs: readonly MapStatus[];
  readonly executors: ReadonlyMap<string, ExecutorAddress>;
}

/** More shuffles than one job reads. Bounded because the driver does not notify every executor of a release. */
const SHUFFLES_MAX = 200;

interface Entry {
  /** The version known when the locations were requested. They are at least this recent. */
  readonly version: number;
  readonly locations: Promise<ShuffleLocations>;
}

export class ShuffleLocationCache {
  readonly #entries = new Map<number, Entry>();
  readonly #changed: () => void;

  /** `changed` is called before new locations become visible, to invalidate state derived from the old ones. */
  constructor(changed: () => void) {
    this.#changed = changed;
  }

  get(shuffleId: number, version: number): Promise<ShuffleLocations> | undefined {
    const entry = this.#entries.get(shuffleId);
    return entry !== undefined && entry.version >= version ? entry.locations : undefined;
  }

  set(shuffleId: number, version: number, locations: Promise<ShuffleLocations>): void {
    const entry = { version, locations };
    this.#entries.delete(shuffleId);
    this.#entries.set(shuffleId, entry);
    this.#changed();
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= SHUFFLES_MAX) break;
      this.#entries.delete(oldest);
    }
    const forget = () => {
      if (this.#entries.get(shuffleId) === entry) this.#entries.delete(shuffleId);
    };
    // Do not cache incomplete or failed lookups.
    locations.then(({ complete }) => (complete ? undefined : forget()), forget);
  }

  forget(shuffleIds: readonly number[]): void {
    for (const shuffleId of shuffleIds) this.#entries.delete(shuffleId);
  }
}

/** Returns whether another executor or attempt now has an output, or undefined if none has. */
export function hasMoved(status: MapStatus, { outputs }: ShuffleLocations): boolean | undefined {
  const now = outputs.find(({ mapPartition }) => mapPartition === status.mapPartition);
  return now && (now.executorId !== status.executorId || now.attempt !== status.attempt);
}

export function shuffleLocationsOf(reply: LocationsReply, shuffleId: number): ShuffleLocations {
  const shuffle = reply.shuffles.find((candidate) => candidate.shuffleId === shuffleId);
  if (shuffle === undefined) throw new VolleyError("PROTOCOL", `the driver has no record of shuffle ${shuffleId}`);
  return {
    complete: shuffle.complete,
    outputs: [...shuffle.outputs].sort((a, b) => a.mapPartition - b.mapPartition),
    executors: new Map(reply.executors.map((address) => [address.executorId, address])),
  };
}
