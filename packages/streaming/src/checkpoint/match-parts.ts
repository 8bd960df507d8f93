/** Finds the sources and stateful operators of a checkpoint in a query whose code may have changed. */

/** What a checkpoint records about a source or a stateful operator. */
export interface PartIdentity {
  /** The kind of source, or the operator with the settings that give its state a meaning. */
  readonly kind: string;
  /** The directory or the topics that a source reads. Two parts match only if they share one, or if neither has any. */
  readonly locations: readonly string[];
  /** The name that the user gave it. */
  readonly name?: string | undefined;
}

/**
 * Returns the index in `current` of each stored part, or undefined unless they correspond one to one. A name may be
 * added or removed between runs, but not changed. Parts that nothing distinguishes keep their order.
 */
export function matchParts(stored: readonly PartIdentity[], current: readonly PartIdentity[]): number[] | undefined {
  if (stored.length !== current.length) return undefined;
  const order = stored.map(() => -1);
  const rules: ((a: PartIdentity, b: PartIdentity) => boolean)[] = [
    (a, b) => a.name !== undefined && a.name === b.name,
    (a, b) => mayBeSame(a, b) && String(a.locations) === String(b.locations),
    mayBeSame,
  ];
  for (const rule of rules) {
    for (const [at, part] of stored.entries())
      if (order[at] === -1)
        order[at] = current.findIndex((other, index) => !order.includes(index) && rule(part, other));
  }
  return order.every((index, at) => index >= 0 && mayBeSame(stored[at]!, current[index]!)) ? order : undefined;
}

/** Returns a part that a change to the code could swap with another one without a trace. */
export function findAmbiguous(parts: readonly PartIdentity[]): PartIdentity | undefined {
  return parts.find((a) => parts.some((b) => a !== b && a.name === b.name && describePart(a) === describePart(b)));
}

export function describePart({ kind, locations, name }: PartIdentity): string {
  return `${kind}${locations.length > 0 ? ` of ${locations.join(" and ")}` : ""}${name === undefined ? "" : ` named "${name}"`}`;
}

function mayBeSame(a: PartIdentity, b: PartIdentity): boolean {
  const sharesLocation =
    a.locations.length + b.locations.length === 0 || a.locations.some((location) => b.locations.includes(location));
  return a.kind === b.kind && sharesLocation && (a.name === undefined || b.name === undefined || a.name === b.name);
}
