import type { Plugin } from "vite";

/** Returns the statements that register the values of a module, given each library's directory by its name. */
export function registrationOf(path: string, directories: ReadonlyMap<string, string>): string | undefined;
/** The plugin for the tests that run against the sources. */
export function viteTaskCode(): Plugin;
