/** Small displays of the state of jobs and stages. */

import { formatDuration } from "@volley/driver/observe/units.js";
import type { Computation, Stage, State } from "@volley/driver/ui/page-data.js";

export const stateClass = (state: State): string => `state-${state.replace(" ", "-")}`;

export function Badge({ state }: { state: State }) {
  return <span class={`badge ${stateClass(state)}`}>{state}</span>;
}

/** A site begins with the name of the function that the user called, which is often the computation's name too. */
export function computationLink({ computationId, name, site, description }: Computation) {
  return (
    <>
      <a href={`#/computations/${computationId}`}>{description ? `${description}: ${name}` : name}</a>{" "}
      <span class="muted">{site.startsWith(`${name} `) ? site.slice(name.length + 1) : site}</span>
    </>
  );
}

/** Returns what `computationLink` shows, for sorting and filtering. */
export function computationText({ description = "", name, site }: Computation): string {
  return `${description} ${name} ${site}`;
}

/** Marks a running job or stage in which one row takes unusually long. The link leads to the task's stack. */
export function SlowRow({ stage: { stageId, state, slowRowMs } }: { stage: Stage }) {
  if (state !== "running" || slowRowMs === undefined) return null;
  return (
    <div>
      <a class="badge state-failed" href={`#/stages/${stageId}`}>
        {formatDuration(slowRowMs)} on one row
      </a>
    </div>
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
