/** Loads the pages' data from the server or, in a report, from the document itself. */

import type { TaskStack } from "@volley/driver/ui/page-data.js";
import { useEffect, useRef, useState } from "preact/hooks";

export const MODE = document.body.dataset["mode"] as "live" | "history" | "report";
const embedded: Record<string, unknown> = JSON.parse(document.getElementById("responses")?.textContent ?? "{}");

/** URLs are relative, because a proxy may add a path. The query string selects the log on a history server. */
export const urlOf = (path: string): string => `./${path}${location.search}`;

async function load(path: string): Promise<unknown> {
  if (MODE === "report") return embedded[path];
  const response = await fetch(urlOf(path));
  if (!response.ok) throw new Error(`The server answered with status ${response.status}.`);
  return response.json();
}

interface Loaded<T> {
  readonly data?: T | undefined;
  readonly error?: string;
}

/**
 * Loads `path`, and again whenever `version` changes. The previous data is kept while loading and after an error. Only
 * one request is in flight, so a busy driver is not flooded. A component must not change its `path`.
 */
export function useData<T>(path: string, version: unknown): Loaded<T> {
  const [loaded, setLoaded] = useState<Loaded<T> & { version?: unknown }>({});
  const isLoading = useRef(false);
  useEffect(() => {
    if (isLoading.current || loaded.version === version) return;
    isLoading.current = true;
    const finish = (result: Loaded<T>) => {
      isLoading.current = false;
      setLoaded({ ...result, version });
    };
    load(path).then(
      (data) => finish({ data: data as T }),
      (error: Error) => finish({ data: loaded.data, error: error.message }),
    );
  }, [path, version, loaded]);
  return loaded;
}

/** Counts the change notifications of a live application. */
export function useChanges(): { readonly version: number; readonly isConnected: boolean } {
  const [changes, setChanges] = useState({ version: 0, isConnected: true });
  useEffect(() => {
    if (MODE !== "live") return undefined;
    const source = new EventSource("changes");
    source.onmessage = () => setChanges(({ version }) => ({ version: version + 1, isConnected: true }));
    source.onerror = () => setChanges(({ version }) => ({ version, isConnected: false }));
    return () => source.close();
  }, []);
  return changes;
}

export async function cancelJob(jobId: number): Promise<void> {
  await post(`jobs/${jobId}/cancel`);
}

export async function loadStack(taskId: number): Promise<TaskStack> {
  return (await post(`tasks/${taskId}/stack`)).json();
}

async function post(path: string): Promise<Response> {
  const headers = { "content-type": "application/json" };
  // With the page's own "no-referrer" policy, a browser may send "Origin: null", which the server rejects.
  const request = { method: "POST", headers, body: "{}", referrerPolicy: "same-origin" } as const;
  const response = await fetch(path, request);
  if (!response.ok) throw new Error(`The server answered with status ${response.status}.`);
  return response;
}
