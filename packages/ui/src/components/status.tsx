/** Small displays of the state of jobs and stages. */

import type { Computation, State } from "@volley/driver/ui/page-data.js";

export const stateClass = (state: State): string => `state-${state.replace(" ", "-")}`;

export function Badge({ state }: { state: State }) {
  return <span class={`badge ${stateClass(state)}`}>{state}</span>;
}

/** A site begins with the name of the function that the user called, which is often the computation's name too. */
export function computationLink({ computationId, name, site }: Computation) {
  return (
    <>
      <a href={`#/computations/${computationId}`}>{name}</a>{" "}
      <span class="muted">{site.startsWith(`${name} `) ? site.slice(name.length + 1) : site}</span>
    </>
  );
}

export function ProgressBar({
  done,
  total,
  state,
  share,
}: {
  done: number;
  total: number;
  state: State;
  share?: number | undefined;
}) {
  return (
    <span class={`progress ${stateClass(state)}`}>
      <progress value={share === undefined ? done : share * total} max={Math.max(total, 1)} aria-label="Tasks" /> {done}
      /{total}
    </span>
  );
}

/** Returns the time for which a job or stage has run. */
export function durationOf(
  { startMs, endMs }: { startMs?: number; endMs?: number | undefined },
  nowMs: number,
): number {
  return startMs === undefined ? 0 : Math.max(0, (endMs ?? nowMs) - startMs);
}

/** Shortens a label for SVG, which cannot wrap text. */
export function truncate(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`;
}
