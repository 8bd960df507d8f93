import type { RddNode } from "@volley/engine/lineage/node.js";
import { defaultRddSettings, type RddSettings } from "@volley/engine/rdd/rdd-context.js";

/** What the user has set on each RDD, such as its storage level. Nodes are immutable, so they cannot hold it. */
export class RddSettingsTable {
  readonly #nodeToSettings = new WeakMap<RddNode, RddSettings>();

  of(node: RddNode): RddSettings {
    let settings = this.#nodeToSettings.get(node);
    if (settings === undefined) {
      settings = defaultRddSettings();
      this.#nodeToSettings.set(node, settings);
    }
    return settings;
  }
}
