/** Removes the tag that makes the name of a saved file unique in a cloud store. */
export function withoutTag(name: string): string {
  return name.replace(/(part-\d+)-[a-z0-9]+/, "$1");
}
