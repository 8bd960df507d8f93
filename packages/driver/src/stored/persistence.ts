/** What `persist`, `unpersist` and the two kinds of checkpoint do on the driver, after the RDD has changed its settings. */

import type { RddNode } from "@volley/engine/lineage/node.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import type { PersistenceServices } from "@volley/engine/rdd/rdd-context.js";
import type { Driver } from "../runtime/driver.js";
import type { Checkpoints } from "./checkpoints.js";
import type { RddSettingsTable } from "./rdd-settings.js";
import type { StoredResults } from "./stored-results.js";

interface PersistenceParts {
  readonly driver: Pick<Driver, "events" | "evictToDisk">;
  readonly settings: RddSettingsTable;
  readonly stored: StoredResults;
  readonly checkpoints: Checkpoints;
}

export class Persistence implements PersistenceServices {
  readonly #parts: PersistenceParts;

  constructor(parts: PersistenceParts) {
    this.#parts = parts;
  }

  get checkpointDir(): string | undefined {
    return this.#parts.checkpoints.directory;
  }

  set checkpointDir(path: string | undefined) {
    this.#parts.checkpoints.directory = path;
  }

  onPersisted(node: RddNode, rdd: object): void {
    const { driver, settings, stored } = this.#parts;
    const { name, storageLevel } = settings.of(node);
    const site = String(node.site);
    driver.events.append({ kind: "rddPersisted", rddId: node.id, site, name, level: storageLevel.name });
    stored.onPersisted(node, rdd);
  }

  async unpersist(node: RddNode): Promise<void> {
    await this.#parts.stored.onUnpersisted(node);
  }

  onCheckpointRequested(node: RddNode, wasMemoryOnly = false): void {
    const { driver, checkpoints } = this.#parts;
    checkpoints.request(node, wasMemoryOnly ? driver.evictToDisk(node.id) : undefined);
  }

  getPersistentRDDs(): Map<number, RDD<unknown>> {
    return new Map(this.#parts.stored.persistedHandles()) as Map<number, RDD<unknown>>;
  }
}
