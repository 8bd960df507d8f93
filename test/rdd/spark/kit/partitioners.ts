import { Partitioner } from "volley";

/** A custom partitioner that takes keys modulo the number of partitions. It does not override `equals`. */
export class ByModulo extends Partitioner {
  override getPartition(key: unknown): number {
    return (key as number) % this.numPartitions;
  }
}

/** The same partitioner with `equals`. */
export class EqualByModulo extends ByModulo {
  override equals(other: unknown): boolean {
    return other instanceof EqualByModulo && other.numPartitions === this.numPartitions;
  }
}

/** Returns the key itself as the partition, even if it is invalid. */
export class ByItself extends Partitioner {
  override getPartition(key: unknown): number {
    return key as number;
  }
}
