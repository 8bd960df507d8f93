import type { ComponentChildren } from "preact";
import { useData } from "../data-source.js";

interface DetailsProps<T> {
  readonly path: string;
  /** The data is loaded again whenever this changes. */
  readonly version: unknown;
  readonly children: (data: T) => ComponentChildren;
}

/** Shows a part of a page that has its own request. Data that has not arrived must not look like data that is empty. */
export function Details<T>({ path, version, children }: DetailsProps<T>) {
  const { data, error } = useData<T>(path, version);
  if (data !== undefined) return <>{children(data)}</>;
  return <p class="empty">{error === undefined ? "Loading…" : `The details cannot be loaded. ${error}`}</p>;
}
