import { rejectSurplusArguments } from "../../lib/arguments/argument-count.js";
import { VolleyError } from "../../lib/errors.js";
import { TaskContext } from "../task/task-context.js";

/** For each task, the resources that it could not create. Their functions repeat the failure. */
const taskToFailures = new WeakMap<TaskContext, Map<string, () => unknown>>();
const creationErrors = new WeakSet<object>();

/**
 * A value that each slot creates on first use and keeps across tasks and jobs, such as a model or a client. Created by
 * `VolleyContext.resource`. Not in Spark.
 *
 * @example const model = vc.resource(() => loadModel()); texts.mapAsync(async (text) => (await model.get()).embed(text))
 */
export class Resource<T> {
  // These are not #private, because an instance is captured with its fields.
  private readonly key: string;
  private readonly create: () => T;
  private readonly dispose: ((value: never) => unknown) | undefined;

  /** @internal Created by `VolleyContext.resource`. */
  constructor(key: string, create: () => T, dispose: ((value: never) => unknown) | undefined) {
    this.key = key;
    this.create = create;
    this.dispose = dispose;
  }

  /**
   * Returns the slot's value, which is a promise if the function that creates it is asynchronous. If the creation
   * fails, so does every further call in the same task, and the next task tries again.
   *
   * @throws INVALID_ARGUMENT on the driver
   */
  get(): T {
    const { key, create, dispose } = this;
    const task = TaskContext.get();
    if (task === undefined)
      throw new VolleyError(
        "INVALID_ARGUMENT",
        "a resource exists only on executors; call get() inside a function such as that of mapAsync",
      );
    const failure = taskToFailures.get(task)?.get(key);
    if (failure !== undefined) return failure() as T;
    const remember = (error: unknown, repeat: () => unknown): void => {
      if (typeof error === "object" && error !== null) creationErrors.add(error);
      taskToFailures.set(task, (taskToFailures.get(task) ?? new Map()).set(key, repeat));
    };
    const createOnce = (): T => {
      try {
        const value = create();
        if (value instanceof Promise) value.catch((error: unknown) => remember(error, () => value));
        return value;
      } catch (error) {
        remember(error, () => {
          throw error;
        });
        throw error;
      }
    };
    return task.resource(key, createOnce, dispose as never);
  }
}

/** Whether the error was thrown while a resource was being created. */
export function isCreationError(error: unknown): boolean {
  return creationErrors.has(error as object);
}

rejectSurplusArguments(Resource);
