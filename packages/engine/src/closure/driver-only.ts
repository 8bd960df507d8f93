/** The objects of libraries that, like a context, cannot be sent to executors, with the words by which an error names them. */
export const driverOnlyNames = new WeakMap<object, string>();
