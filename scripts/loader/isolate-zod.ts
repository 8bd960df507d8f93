const ZOD_GLOBALS = ["__zod_globalConfig", "__zod_globalRegistry"];

/**
 * Runs `load` without the globals through which all copies of zod share their settings, and then restores them. A copy
 * looks them up while it loads, so the bundled zod ends up with its own. Otherwise the user's `z.config` would change
 * Volley's messages, and the user's schemas would capture functions of Volley's bundle.
 */
export function isolateZod<T>(load: () => T): T {
  const saved = ZOD_GLOBALS.map((name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)] as const);
  for (const name of ZOD_GLOBALS) Reflect.deleteProperty(globalThis, name);
  try {
    return load();
  } finally {
    for (const [name, descriptor] of saved) {
      if (descriptor === undefined) Reflect.deleteProperty(globalThis, name);
      else Object.defineProperty(globalThis, name, descriptor);
    }
  }
}
