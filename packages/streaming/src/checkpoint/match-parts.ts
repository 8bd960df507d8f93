/** Finds the sources and stateful operators of a checkpoint in a query whose code may have changed. */

/** What a checkpoint records about a source or a stateful operator. */
export interface PartIdentity {
  /** The kind of source, or the operator with the settings that give its state a meaning. */
  readonly kind: string;
  /** The directory or the topics that a source reads. Two parts match only if they share one, or if neither has any. */
  readonly locations: readonly string[];
  /** The name that the user gave it. */
  readonly name?: string | undefined;
  /** A hash of an operator's code. Older checkpoints lack it. */
  readonly fingerprint?: string | undefined;
  /** A part that a restart has removed keeps its place in the checkpoint, so that the others keep theirs. */
  readonly isRemoved?: boolean;
}

/**
 * Returns the index in `current` of each stored part, or undefined unless they correspond one to one. A name may be
 * added or removed between runs, but not changed. Parts that nothing distinguishes keep their order.
 */
function matchParts(stored: readonly PartIdentity[], current: readonly PartIdentity[]): number[] | undefined {
  if (stored.length !== current.length) return undefined;
  const order = stored.map(() => -1);
  const rules: ((a: PartIdentity, b: PartIdentity) => boolean)[] = [
    (a, b) => a.name !== undefined && a.name === b.name,
    // Naming like operators declares that their state follows their code.
    (a, b) => mayBeSame(a, b) && b.name !== undefined && hasSameCode(a, b),
    (a, b) => mayBeSame(a, b) && String(a.locations) === String(b.locations),
    mayBeSame,
  ];
  for (const rule of rules) {
    for (const [at, part] of stored.entries()) {
      if (order[at] === -1)
        order[at] = current.findIndex((other, index) => !order.includes(index) && rule(part, other));
    }
  }
  return order.every((index, at) => index >= 0 && mayBeSame(stored[at]!, current[index]!)) ? order : undefined;
}

/** How the parts of a query relate to those of its checkpoint. */
export interface PartChanges {
  /** The checkpoint's parts from now on. */
  readonly parts: readonly PartIdentity[];
  /** For each of those that is not removed, its index in the query. */
  readonly order: readonly number[];
  readonly added: readonly PartIdentity[];
  readonly removed: readonly PartIdentity[];
}

/** Returns undefined unless the parts correspond one to one, apart from named parts that were added or removed. */
export function findChanges(
  stored: readonly PartIdentity[],
  current: readonly PartIdentity[],
): PartChanges | undefined {
  const live = stored.filter(({ isRemoved }) => !isRemoved);
  const isMissingFrom = (parts: readonly PartIdentity[], { name }: PartIdentity) =>
    name !== undefined && !parts.some((other) => other.name === name);
  // A part may get its first name in the same run, if it cannot be taken for another one.
  const isNewlyNamed = (part: PartIdentity) =>
    live.some((old) => old.name === undefined && current.every((other) => mayBeSame(old, other) === (other === part)));
  const isSame = matchParts(live, current) !== undefined;
  const added = isSame ? [] : current.filter((part) => isMissingFrom(live, part) && !isNewlyNamed(part));
  const removed = isSame ? [] : live.filter((part) => isMissingFrom(current, part));
  const before = live.filter((part) => !removed.includes(part));
  const after = current.filter((part) => !added.includes(part));
  const matches = matchParts(before, after);
  if (matches === undefined) return undefined;
  const parts = [
    ...stored.map((part) =>
      before.includes(part) ? after[matches[before.indexOf(part)]!]! : { ...part, isRemoved: true },
    ),
    ...added,
  ];
  return { parts, order: liveIds(parts).map((id) => current.indexOf(parts[id]!)), added, removed };
}

/** Returns the ids of the parts that are not removed. The id of a part is its index in the checkpoint's list. */
export function liveIds(parts: readonly PartIdentity[]): number[] {
  return parts.flatMap(({ isRemoved }, id) => (isRemoved ? [] : id));
}

/** Returns a part that a change to the code could swap with another one without a trace. */
export function findAmbiguous(parts: readonly PartIdentity[]): PartIdentity | undefined {
  const live = parts.filter(({ isRemoved }) => !isRemoved);
  return live.find((a) => live.some((b) => a !== b && a.name === b.name && describePart(a) === describePart(b)));
}

/** Returns an operator that would get the state of a like one, because it has moved to the place of that one. */
export function findSwapped(stored: readonly PartIdentity[], { parts }: PartChanges): PartIdentity | undefined {
  const changed = stored.flatMap((old, id) => {
    const part = parts[id] as PartIdentity;
    return part.isRemoved || old.name !== undefined || hasSameCode(old, part) ? [] : { old, part };
  });
  return changed.find(({ part }) => changed.some(({ old }) => mayBeSame(old, part) && hasSameCode(old, part)))?.part;
}

function hasSameCode(a: PartIdentity, b: PartIdentity): boolean {
  return a.fingerprint !== undefined && a.fingerprint === b.fingerprint;
}

export function describePart({ kind, locations, name }: PartIdentity): string {
  return `${kind}${locations.length > 0 ? ` of ${locations.join(" and ")}` : ""}${name === undefined ? "" : ` named "${name}"`}`;
}

function mayBeSame(a: PartIdentity, b: PartIdentity): boolean {
  const sharesLocation =
    a.locations.length + b.locations.length === 0 || a.locations.some((location) => b.locations.includes(location));
  return a.kind === b.kind && sharesLocation && (a.name === undefined || b.name === undefined || a.name === b.name);
}
