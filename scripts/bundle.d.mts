/** Builds the bundles. `libraries` maps each library's name to its entry point. */
export function bundle(options?: { dist?: string; libraries?: Record<string, string> }): Promise<void>;
