/**
 * Job groups, tags and local properties. They are scoped to the async context that set them, so concurrent requests in
 * a server do not see each other's values. A job uses the values in effect when its action was called.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { JobLabels } from "../job/action-call.js";

interface JobSettings {
  readonly group: string | undefined;
  readonly tags: readonly string[];
  readonly properties: Readonly<Record<string, string>>;
}

const EMPTY: JobSettings = Object.freeze({ group: undefined, tags: [], properties: {} });
/** Spark's names of the properties that the scheduler reads. */
const POOL_PROPERTY = "spark.scheduler.pool";
const DESCRIPTION_PROPERTY = "spark.job.description";
const DEFAULT_POOL = "default";

export class JobScope {
  readonly #storage = new AsyncLocalStorage<JobSettings>();
  readonly #library: Pick<JobLabels, "computationId" | "isInStream">;

  /**
   * Enables the storage up front. Before version 24, Node isolates only async operations that start after a storage's
   * first use, so the first `setJobGroup` would otherwise leak its group into every context.
   */
  constructor(library: Pick<JobLabels, "computationId" | "isInStream"> = {}) {
    this.#library = library;
    this.#storage.run(EMPTY, () => {});
  }

  #get(): JobSettings {
    return this.#storage.getStore() ?? EMPTY;
  }

  #set(change: Partial<JobSettings>): void {
    this.#storage.enterWith(Object.freeze({ ...this.#get(), ...change }));
  }

  labels(): JobLabels {
    const { group, tags, properties } = this.#get();
    return {
      group,
      tags,
      pool: properties[POOL_PROPERTY] ?? DEFAULT_POOL,
      description: properties[DESCRIPTION_PROPERTY],
      computationId: this.#library.computationId,
      isInStream: this.#library.isInStream,
    };
  }

  setGroup(group: string | undefined): void {
    this.#set({ group });
  }

  addTag(tag: string): void {
    this.#set({ tags: [...new Set([...this.#get().tags, checkTag(tag)])] });
  }

  removeTag(tag: string): void {
    this.#set({ tags: this.#get().tags.filter((known) => known !== checkTag(tag)) });
  }

  clearTags(): void {
    this.#set({ tags: [] });
  }

  get tags(): readonly string[] {
    return this.#get().tags;
  }

  setProperty(name: string, value: string | undefined): void {
    if (typeof name !== "string" || (value !== undefined && value !== null && typeof value !== "string"))
      throwInvalid("setLocalProperty takes the property's name and its value as strings, or undefined to remove it");
    const { [name]: _, ...rest } = this.#get().properties;
    this.#set({ properties: value === undefined || value === null ? rest : { ...rest, [name]: value } });
  }

  property(name: string): string | undefined {
    return this.#get().properties[name];
  }
}

function checkTag(tag: string): string {
  if (typeof tag !== "string" || tag === "" || tag.includes(",")) {
    throw new VolleyError("INVALID_ARGUMENT", `a job tag must be a string without commas, not ${JSON.stringify(tag)}`);
  }
  return tag;
}
