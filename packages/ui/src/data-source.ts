/** Loads the pages' data from the server or, in a report, from the document itself. */

import type { TaskStack } from "@volley/driver/ui/page-data.js";
import { useEffect, useRef, useState } from "preact/hooks";

export const MODE = document.body.dataset["mode"] as "live" | "history" | "report";
const embedded: Record<string, unknown> = JSON.parse(document.getElementById("responses")?.textContent ?? "{}");

/** URLs are relative, because a proxy may add a path. The query string selects the log on a history server. */
export const urlOf = (path: string): string => `./${path}${location.search}`;

const POLL_MS = 1_000;
const UNREACHABLE = `${MODE === "live" ? "The application" : "The history server"} has ended or cannot be reached.`;

async function load(path: string): Promise<unknown> {
  if (MODE !== "report") return (await request(path)).json();
  if (embedded[path] === undefined) throw new Error("The report does not include this.");
  return embedded[path];
}

/** Rejects with a sentence that a page can show. */
async function request(path: string, options?: RequestInit): Promise<Response> {
  const response = await fetch(urlOf(path), options).catch((cause: unknown) => {
    throw new Error(UNREACHABLE, { cause });
  });
  if (!response.ok) throw new Error(refusalOf(path, response.status));
  return response;
}

function refusalOf(path: string, status: number): string {
  if (status === 401) return "This browser is not signed in. Open the link that the server has printed.";
  if (status !== 404) return `The server answered with status ${status}.`;
  if (path !== "overview") return "This is no longer retained.";
  const log = new URLSearchParams(location.search).get("log");
  return `The directory has no event log named "${log}". It may have been deleted or renamed.`;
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

/** Polls a live application for a number that differs after each change. */
export function useChanges(): { readonly version: number; readonly isConnected: boolean } {
  const [version, setVersion] = useState(0);
  const [isConnected, setIsConnected] = useState(true);
  useEffect(() => {
    const poll = async () => {
      const changes = (await load("changes").catch(() => undefined)) as { version: number } | undefined;
      setIsConnected(changes !== undefined);
      if (changes !== undefined) setVersion(changes.version);
      setTimeout(poll, POLL_MS);
    };
    if (MODE === "live") void poll();
  }, []);
  return { version, isConnected };
}

export async function cancelJob(jobId: number): Promise<void> {
  await post(`jobs/${jobId}/cancel`);
}

export async function loadStack(taskId: number): Promise<TaskStack> {
  return (await post(`tasks/${taskId}/stack`)).json();
}

function post(path: string): Promise<Response> {
  const headers = { "content-type": "application/json" };
  // With the page's own "no-referrer" policy, a browser may send "Origin: null", which the server rejects.
  return request(path, { method: "POST", headers, body: "{}", referrerPolicy: "same-origin" });
}
