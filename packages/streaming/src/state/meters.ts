/** Numbers that tasks report to the driver, one per partition, so that a recomputed partition is not counted twice. */

import type { CollectionAccumulator, VolleyContext } from "volley";

type Reading = [meterId: number, partition: number, value: number];

/** Tasks capture a meter and pass it to `report`. */
export interface Meter {
  readonly id: number;
  readonly readings: CollectionAccumulator<Reading>;
}

export function report(meter: Meter, partition: number, value: number): void {
  meter.readings.add([meter.id, partition, value]);
}

/** The meters of one batch. */
export class Meters {
  readonly #readings: CollectionAccumulator<Reading>;
  readonly #names: string[] = [];

  constructor(context: VolleyContext) {
    this.#readings = context.collectionAccumulator();
  }

  /** Several meters may have the same name. */
  create(name: string): Meter {
    return { id: this.#names.push(name) - 1, readings: this.#readings };
  }

  sum(name: string): number {
    return this.#values(name).reduce((a, b) => a + b, 0);
  }

  min(name: string): number {
    return this.#values(name).reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
  }

  max(name: string): number {
    return this.#values(name).reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY);
  }

  /** Returns the partitions that have reported to the only meter with this name, and their values. */
  byPartition(name: string): Map<number, number> {
    return new Map(this.#readingsOf(name).map(([, partition, value]) => [partition, value]));
  }

  #values(name: string): number[] {
    return [...new Map(this.#readingsOf(name).map(([id, partition, value]) => [`${id} ${partition}`, value])).values()];
  }

  #readingsOf(name: string): Reading[] {
    return this.#readings.value.filter(([id]) => this.#names[id] === name);
  }
}
