/** Stands for a CommonJS module, and loads it when one of its exports is first read. */
export function lazyModule(load: () => object): object {
  let exports: object | undefined;
  return new Proxy(
    {},
    {
      get(_, name) {
        exports ??= load();
        return Reflect.get(exports, name);
      },
    },
  );
}
