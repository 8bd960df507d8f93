/** Returns the temporary name of an attempt's output file. The driver renames it to `name` on accepting the attempt. */
export function attemptOutputName(name: string, taskId: number): string {
  return `${name}.task-${taskId}`;
}

/** The name that an attempt's file gets when the attempt is accepted. */
export function acceptedOutputName(attemptName: string): string {
  return attemptName.replace(/\.task-\d+$/, "");
}

/** Returns the name of the directory that the tasks of an append write to. `tag` consists of digits and lower-case letters. */
export function appendDirectoryName(tag: string): string {
  return `append-${tag}`;
}

/**
 * Returns the name that a file gets in the target. An append adds its tag, as in `part-00000-<tag>.csv`, so that the
 * names differ from those of earlier saves. `directory` is the one that the save's tasks write to.
 */
export function committedName(directory: string, name: string): string {
  const tag = /[\\/]append-([a-z0-9]+)$/.exec(directory)?.[1];
  return tag === undefined ? name : name.replace(/(?<=^|\/)part-\d+(?=[^/]*$)/, `$&-${tag}`);
}
