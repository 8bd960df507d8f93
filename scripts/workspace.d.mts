export const PUBLIC_LIBRARIES: readonly string[];
export const LIBRARIES: readonly string[];
export const ROOT: string;
export const DIST: string;
export function readJson<T>(path: string): T;
export function externalPackages(): string[];
export const LIBRARY_ENTRIES: Readonly<Record<string, string>>;
export const VERSION: string;
