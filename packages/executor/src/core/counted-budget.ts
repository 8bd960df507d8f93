/**
 * Computes how much of an executor's memory budget blocks and tasks may use. The process also has untracked overhead.
 * With a large budget, the overhead fits in the allowed excess; with a small one, blocks and tasks must leave room for
 * it.
 */

/** The fraction of the budget that execution can never take from storage. */
export const STORAGE_FRACTION = 0.5;
/** How far the whole process may exceed the budget: a fraction of it, but at least a fixed number of bytes. */
const EXCESS_FRACTION = 0.15;
const EXCESS_BYTES_MIN = 76 << 20;
/** Node and its code. Measured at 85 to 90 MiB when idle with two slots. */
const NODE_BYTES = 90 << 20;
/**
 * Measured overhead per slot: a 16 MiB young generation, up to 32 MiB of known garbage, I/O buffers, and partly filled
 * pages.
 */
const SLOT_BYTES = 72 << 20;
/** The peak of a spilling job varies by this much between runs, with the moments at which garbage is collected. */
const MARGIN_BYTES_PER_SLOT = 16 << 20;
/** With less, tasks would mostly spill. As a result, two slots exceed a budget below 256 MiB by more than usual. */
const MANAGED_FRACTION_MIN = 0.25;

export function managedBudget(slots: number, budgetBytes: number): number {
  const left =
    budgetBytes +
    Math.max(budgetBytes * EXCESS_FRACTION, EXCESS_BYTES_MIN) -
    NODE_BYTES -
    slots * (SLOT_BYTES + MARGIN_BYTES_PER_SLOT);
  return Math.floor(Math.min(budgetBytes, Math.max(left, budgetBytes * MANAGED_FRACTION_MIN)));
}
