import { AsyncLocalStorage } from "node:async_hooks";

/** Has an object that stands for the running streaming query, in its sinks and in its other functions on the driver. */
export const queryScope = new AsyncLocalStorage<object>();
