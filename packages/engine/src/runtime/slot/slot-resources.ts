/** The resources that tasks keep in their slot. Each slot is a thread, so it has its own copy of this module. */

import { runningTaskIo } from "../task/task-context.js";

interface Resource {
  readonly value: unknown;
  readonly dispose: ((resource: never) => unknown) | undefined;
}

const resources = new Map<string, Resource>();

/** Is called when the creation of a resource begins, and returns what to call when that has ended. */
let onCreation: (() => () => void) | undefined;

export function watchResourceCreation(listener: () => () => void): void {
  onCreation = listener;
}

/** Returns the values that have no function to dispose of them. A promise stands for its value. */
export function undisposedResources(): unknown[] {
  return [...resources.values()].flatMap(({ value, dispose }) => (dispose === undefined ? [value] : []));
}

export function hasSlotResources(): boolean {
  return resources.size > 0;
}

/** Implements `TaskContext.resource`. */
export function slotResource<T>(key: string, create: () => T, dispose?: (resource: Awaited<T>) => unknown): T {
  const existing = resources.get(key);
  if (existing !== undefined) return existing.value as T;
  runningTaskIo()?.state.hooks.accumulators?.serveLaterTasks();
  const value = createWatched(create);
  const resource = { value, dispose };
  resources.set(key, resource);
  // The caller receives the rejection through the promise itself.
  if (value instanceof Promise) value.catch(() => resources.get(key) === resource && resources.delete(key));
  return value;
}

function createWatched<T>(create: () => T): T {
  const end = onCreation?.();
  let value: T | undefined;
  try {
    value = create();
    return value;
  } finally {
    if (value instanceof Promise) value.then(end, end);
    else end?.();
  }
}

/** Implements `TaskContext.releaseResource`. */
export async function releaseSlotResource(key: string): Promise<void> {
  const resource = resources.get(key);
  if (resource === undefined) return;
  resources.delete(key);
  const { value, dispose } = resource;
  await dispose?.((value instanceof Promise ? await value : value) as never);
}

/** Disposes of all resources, the newest first, because it may depend on older ones. Never rejects. */
export async function releaseSlotResources(onError: (key: string, error: unknown) => void): Promise<void> {
  for (const key of [...resources.keys()].reverse())
    await releaseSlotResource(key).catch((error: unknown) => onError(key, error));
}
