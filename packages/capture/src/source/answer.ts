/**
 * What reading source code has found. The two forms have different fields, so that a caller cannot take a part for the whole.
 * `unknown` names what is missing, such as "the modules whose names the code computes".
 */
export type Answer<T> = { readonly all: readonly T[] } | { readonly some: readonly T[]; readonly unknown: string };

export function answerOf<T>(found: Iterable<T>, unknown: string | undefined): Answer<T> {
  return unknown === undefined ? { all: [...found] } : { some: [...found], unknown };
}

/** For a caller to whom a missing item cannot give a wrong result, for example because it makes a task fail. */
export function evenIfIncomplete<T>(answer: Answer<T>): readonly T[] {
  return "all" in answer ? answer.all : answer.some;
}
