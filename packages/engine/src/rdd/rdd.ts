/**
 * The fluent API over a lineage node. A transformation creates a new node and returns a new RDD; nothing runs until an
 * action is called.
 *
 * The methods are grouped by topic in separate files and mixed into this class. At run time every RDD has every method.
 * The types restrict key-value methods to RDDs of pairs and numeric methods to RDDs of numbers. Add a new method to the
 * group it belongs to. A public method captures one `CallSite`, which is shared by all the nodes it creates.
 */

import { rejectSurplusArguments } from "../lib/arguments/argument-count.js";
import { Aggregating } from "./aggregating.js";
import { Approximate } from "./approximate.js";
import { Async } from "./async.js";
import { Collecting } from "./collecting.js";
import { Combining } from "./combining.js";
import { Introspection } from "./introspection.js";
import { Joining } from "./joining.js";
import { KeySampling } from "./key-sampling.js";
import { KeyValue } from "./key-value.js";
import { Numeric } from "./numeric.js";
import { Ordering } from "./ordering.js";
import { Persistence } from "./persistence.js";
import { mixIn, RddBase } from "./rdd-base.js";
import { Sampling } from "./sampling.js";
import { Saving } from "./saving.js";
import { SavingRecords } from "./saving-records.js";
import { SetOperations } from "./set-operations.js";
import { Transformations } from "./transformations.js";
import { Tree } from "./tree.js";
import { Zipping } from "./zipping.js";

/**
 * An immutable, lazy, partitioned dataset of rows of type T.
 *
 * RDDs are covariant. The `out` annotation declares this, but the compiler cannot verify it because of the conditional
 * `this` types.
 *
 * @see Spark's RDD
 * @ts-expect-error the conditional types */
// biome-ignore lint/suspicious/noUnsafeDeclarationMerging: the interface lists the groups whose methods are mixed in below
export class RDD<out T> extends RddBase {
  /** A type-only marker for the row type. The field does not exist at run time. */
  declare protected readonly rowType: T;
}

/** @ts-expect-error as above */
export interface RDD<out T>
  extends Transformations<T>,
    SetOperations<T>,
    KeyValue<T>,
    Combining<T>,
    Joining<T>,
    Ordering<T>,
    Aggregating<T>,
    KeySampling<T>,
    Tree<T>,
    Zipping<T>,
    Sampling<T>,
    Numeric<T>,
    Async<T>,
    Approximate<T>,
    Collecting<T>,
    Saving,
    SavingRecords,
    Persistence<T>,
    Introspection<T> {}

mixIn(RDD, [
  Transformations,
  SetOperations,
  KeyValue,
  Combining,
  Joining,
  Ordering,
  Aggregating,
  KeySampling,
  Tree,
  Zipping,
  Sampling,
  Numeric,
  Async,
  Approximate,
  Collecting,
  Saving,
  SavingRecords,
  Persistence,
  Introspection,
]);

rejectSurplusArguments(RDD);
