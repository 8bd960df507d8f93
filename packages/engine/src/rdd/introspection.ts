/** RDD introspection. Methods that may need to read files or rows return promises; the others are synchronous. */

import { labelOf } from "../compiler/operator-registry.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { checkedAt } from "../lib/call-sites/call-site-errors.js";
import { INSPECT } from "../lib/text/inspect-symbol.js";
import type { Partitioner } from "../lineage/partitioner.js";
import { StorageLevel } from "../lineage/storage-level.js";
import { requireActionOptions, requireInteger, throwInvalid } from "./arguments.js";
import { type Dependency, dependenciesOf } from "./dependency.js";
import type { RDD } from "./rdd.js";
import { RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";

/** A partition of an RDD. */
export interface Partition {
  /** The zero-based partition index. */
  readonly index: number;
}

export abstract class Introspection<T> extends RddBase {
  /**
   * The RDD's id, unique within its context.
   *
   * @see Spark's RDD.id
   */
  get id(): number {
    return this.node.id;
  }

  /**
   * The name set by `setName`, or undefined if there is none.
   *
   * @see Spark's RDD.name
   */
  get name(): string | undefined {
    return this.services.lineage.settingsOf(this.node).name;
  }

  /**
   * Sets the name shown by `toDebugString` and in the UI. Returns this RDD.
   *
   * @example const links = lines.map(parse).setName("links")
   * @see Spark's RDD.setName
   */
  setName(name: string): RDD<T> {
    if (typeof name !== "string") throwInvalid("setName takes a string");
    const settings = this.services.lineage.settingsOf(this.node);
    settings.name = name;
    if (settings.storageLevel !== StorageLevel.NONE) this.services.persistence.onPersisted(this.node, this);
    return this as unknown as RDD<T>;
  }

  /**
   * The partitioner that assigns this RDD's keys to partitions, if known.
   *
   * @see Spark's RDD.partitioner
   */
  get partitioner(): Partitioner | undefined {
    return this.node.partitioner;
  }

  /**
   * The narrow or shuffle dependencies of this RDD on its parents.
   *
   * @see Spark's RDD.dependencies
   */
  get dependencies(): readonly Dependency[] {
    return dependenciesOf(this);
  }

  /**
   * Returns the number of partitions. This may require listing files or sampling keys.
   *
   * @example await vc.range(0, 10, 1, 4).getNumPartitions() // 4
   * @see Spark's RDD.getNumPartitions
   */
  async getNumPartitions(options?: ActionOptions): Promise<number> {
    requireActionOptions(options, "getNumPartitions");
    return this.services.plans.numPartitions(this.node, options);
  }

  /**
   * Returns the partitions as objects with an `index`.
   *
   * @example for (const { index } of await rdd.partitions()) console.log(index)
   * @see Spark's RDD.partitions
   */
  async partitions(options?: ActionOptions): Promise<Partition[]> {
    requireActionOptions(options, "partitions");
    const count = await this.services.plans.numPartitions(this.node, options);
    return Array.from({ length: count }, (_, index) => Object.freeze({ index }));
  }

  /**
   * Returns the preferred hosts or executors for a partition, given as an index or a Partition. The list is empty if
   * there is no preference.
   *
   * @example await cached.preferredLocations(0)
   * @see Spark's RDD.preferredLocations
   */
  async preferredLocations(partition: number | Partition): Promise<readonly string[]> {
    const index: unknown = typeof partition === "object" && partition !== null ? partition.index : partition;
    const site = new CallSite("preferredLocations");
    const count = await this.services.plans.numPartitions(this.node);
    checkedAt(site, () => requireInteger(index, "preferredLocations", "the partition", 0, count - 1));
    return this.services.plans.preferredLocations(this.node, index as number);
  }

  /**
   * Describes the lineage in Spark's format, with the number of partitions as `(n)`, RDD names and caching.
   *
   * @example console.log(await counts.toDebugString())
   * @see Spark's RDD.toDebugString
   */
  async toDebugString(): Promise<string> {
    return this.services.plans.toDebugString(this.node);
  }

  /**
   * Describes the stages that `collect` would run, with the source code of their fused functions. Not in Spark.
   *
   * @example console.log(await counts.explain())
   */
  async explain(): Promise<string> {
    return this.services.plans.explain(this.node);
  }

  /**
   * Returns a one-line description in Spark's format, such as `mine MapPartitionsRDD[3] at map at words.ts:12`.
   *
   * @example String(lines.setName("lines")) // lines MapPartitionsRDD[1] at textFile at words.ts:3
   * @see Spark's RDD.toString
   */
  override toString(): string {
    const { name } = this;
    return `${name === undefined ? "" : `${name} `}${labelOf(this.node)}[${this.node.id}] at ${this.node.site}`;
  }

  /** Makes `console.log` print the one-line description instead of the context and the lineage. */
  [INSPECT](): string {
    return this.toString();
  }

  /**
   * Returns the same string as `toString`. It appears in JSON output if you forget to call `collect()`. Not in Spark.
   *
   * @example JSON.stringify(lines) // the line, in quotes
   */
  toJSON(): string {
    return this.toString();
  }
}
