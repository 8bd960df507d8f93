/**
 * Resolves a Vite path. It is either relative to Vite's root, an ancestor directory of the importing file, or absolute
 * with a `/@fs` prefix.
 */
export function vitePath(path: string, from: string, exists: (path: string) => boolean): string {
  if (path.startsWith("/@fs/")) return path.slice(/^\/@fs\/[a-zA-Z]:/.test(path) ? 5 : 4);
  const directories = from.split(/[\\/]/);
  for (let found = path; directories.length > 0; found = directories.join("/") + path) {
    if (exists(found)) return found;
    directories.pop();
  }
  return path;
}
