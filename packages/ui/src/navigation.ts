/** The address of the page, and what the browser's Back button brings back: the scroll position and the state of tables. */

import { useLayoutEffect, useState } from "preact/hooks";

/** What is stored with each entry of the browser's history. */
interface EntryState {
  readonly entryId?: number;
  readonly kept?: Readonly<Record<string, unknown>>;
}

const entryState = (): EntryState => history.state ?? {};
const entryIdToScrollY = new Map<number, number>();

function currentEntry(): { readonly hash: string; readonly entryId: number } {
  const { entryId = Math.random() } = entryState();
  history.replaceState({ ...entryState(), entryId }, "");
  return { hash: location.hash, entryId };
}

/** A page is short until its details have arrived, so this scrolls again as it grows, unless the user takes over. */
function scrollOnceLoaded(y: number): () => void {
  const stopping = new AbortController();
  const stop = () => {
    growth.disconnect();
    stopping.abort();
  };
  const scroll = () => {
    scrollTo(0, y);
    if (scrollY >= y - 1) stop();
  };
  const growth = new ResizeObserver(scroll);
  growth.observe(document.body);
  for (const type of ["wheel", "pointerdown", "keydown"]) addEventListener(type, stop, { signal: stopping.signal });
  scroll();
  return stop;
}

/** Follows the URL's fragment, such as `#/jobs/3`. A link opens a page at its top, and Back returns to where it was left. */
export function useRoute(): { section: string; id: number | undefined } {
  const [entry, setEntry] = useState(currentEntry);
  useLayoutEffect(() => {
    // The browser would scroll before the page has been rendered.
    history.scrollRestoration = "manual";
    const stopScrolling = scrollOnceLoaded(entryIdToScrollY.get(entry.entryId) ?? 0);
    const leave = () => {
      entryIdToScrollY.set(entry.entryId, scrollY);
      setEntry(currentEntry());
    };
    addEventListener("hashchange", leave);
    return () => {
      stopScrolling();
      removeEventListener("hashchange", leave);
    };
  }, [entry]);
  const [, section, id] = entry.hash.split("/");
  return { section: section || "jobs", id: id === undefined ? undefined : Number(id) };
}

/** Like `useState`, but the value is there again after Back or a reload. `key` names it within its page. */
export function useKeptState<T>(key: string, initial: T): [T, (value: T) => void] {
  const [value, setValue] = useState(() => (entryState().kept?.[key] as T | undefined) ?? initial);
  const keep = (next: T) => {
    setValue(next);
    history.replaceState({ ...entryState(), kept: { ...entryState().kept, [key]: next } }, "");
  };
  return [value, keep];
}
