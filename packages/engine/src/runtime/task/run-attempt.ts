/** The life cycle of one task attempt: its context and `Math.random` are set up, it runs, and its listeners run. */

import type { TaskOutcome } from "../stage-runner.js";
import { TaskCompletion } from "./task-completion.js";
import { setRunningTask } from "./task-context.js";
import type { TaskIo } from "./task-io.js";
import { replaceMathRandom } from "./task-random.js";

/** A task whose user functions have been deserialized. */
export interface PreparedTask {
  /** Runs the stage program. Returns a promise only if the stage has asynchronous operators. */
  run(): unknown;
  /** Closes the iterators that user functions did not read to the end. This can run `finally` blocks of user code. */
  closeInputs(): void;
  /** Throws if the task has changed captured state. */
  checkState(): void;
  /** Called after the completion listeners, so that their accumulator updates count. */
  outcome(result: unknown): TaskOutcome;
}

/** Stays synchronous unless the stage program or a completion listener returns a promise. */
export function runAttempt(
  io: TaskIo,
  prepare: (setPartitionId: (partition: number) => void) => PreparedTask,
): TaskOutcome | Promise<TaskOutcome> {
  const completion = new TaskCompletion(io);
  if (io.cancellation !== undefined) io.cancellation.onAbandoned = () => void completion.runListeners();
  const restoreRandom = replaceMathRandom();
  setRunningTask(completion.context, io);

  let task: PreparedTask | undefined;
  let result: unknown;
  /** The first error is reported: later ones, from cleaning up, are usually its consequences. */
  const errors: unknown[] = [];
  const finish = (): TaskOutcome => {
    restoreRandom();
    setRunningTask(undefined);
    if (errors.length > 0) throw errors[0];
    if (completion.failure !== undefined) throw completion.failure;
    return (task as PreparedTask).outcome(result);
  };
  const complete = (): TaskOutcome | Promise<TaskOutcome> => {
    try {
      task?.closeInputs();
      if (errors.length === 0) task?.checkState();
    } catch (error) {
      errors.push(error);
    }
    return completion.runListeners()?.then(finish) ?? finish();
  };

  try {
    task = prepare((partition) => setRunningTask(completion.contextOf(partition), io));
    result = task.run();
  } catch (error) {
    errors.push(error);
  }
  if (!(result instanceof Promise)) return complete();
  return result.then(
    (value: unknown) => {
      result = value;
      return complete();
    },
    (error: unknown) => {
      errors.push(error);
      return complete();
    },
  );
}
