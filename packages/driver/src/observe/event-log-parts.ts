/**
 * The file names of a rotated event log. The first part is `<application>.jsonl`, and later parts add `.1`, `.2` and so
 * on. Files are never renamed, so a log can be read while it is being written.
 */

export function logName(applicationId: string): string {
  return `${applicationId.replaceAll(/[^a-z0-9-]/gi, "_")}.jsonl`;
}

export function partPath(path: string, part: number): string {
  return part === 0 ? path : `${path}.${part}`;
}

/** Returns the parts of the log `name` among the files of its directory, oldest first. */
export function partsOf<File extends { readonly name: string }>(name: string, files: readonly File[]): File[] {
  const numberOf = (file: File) => Number(file.name.slice(name.length + 1));
  return files
    .filter((file) => file.name.startsWith(name) && /^(?:\.[1-9]\d{0,8})?$/.test(file.name.slice(name.length)))
    .sort((a, b) => numberOf(a) - numberOf(b));
}
