/** Creates the nodes of a context's lineages. */

import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RowKeeping } from "@volley/engine/lineage/kept-rows.js";
import type { NodeFactory, RddNode } from "@volley/engine/lineage/node.js";
import type { LineageServices, RddSettings } from "@volley/engine/rdd/rdd-context.js";
import type { JobListeners } from "../observe/jobs/job-listeners.js";
import type { MetadataStore } from "../stored/metadata-store.js";
import type { RddSettingsTable } from "../stored/rdd-settings.js";
import type { StoredResults } from "../stored/stored-results.js";

interface LineageParts {
  readonly settings: RddSettingsTable;
  readonly metadata: MetadataStore;
  readonly stored: StoredResults;
  readonly listeners: JobListeners;
}

export class Lineage implements LineageServices {
  readonly #parts: LineageParts;
  #rddIds = 0;

  constructor(parts: LineageParts) {
    this.#parts = parts;
  }

  keepInputOf(consumer: RddNode): RowKeeping {
    return this.#parts.stored.keepInputOf(consumer);
  }

  nodeFactoryAt(site: CallSite): NodeFactory {
    return (kind, parents, params, options) => {
      // A copy, because cutting the lineage at a checkpoint changes the array.
      const inputs = [...parents];
      const node = Object.freeze({ id: this.#rddIds++, kind, inputs, params, site, partitioner: options?.partitioner });
      this.#parts.stored.onNodeCreated(node);
      this.#parts.listeners.onNodeCreated(node);
      return node;
    };
  }

  settingsOf(node: RddNode): RddSettings {
    return this.#parts.settings.of(node);
  }

  knownPartitions(node: RddNode): number | undefined {
    return this.#parts.metadata.knownPartitions(node);
  }
}
