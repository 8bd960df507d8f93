export function bundledPackages(files: readonly string[], notices?: object): { name: string; version: string }[];
