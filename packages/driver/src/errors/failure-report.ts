/**
 * Turns a serialized failure into the error that an action rejects with. The message states what failed, starting with the
 * user's own error message. A server may pass it on, so the path, the record and the source lines are only in the details,
 * the stack and the printed report.
 */

import { stacksAreMapped } from "@volley/capture/inspector/source-position.js";
import {
  fileNameOf,
  isFilePath,
  isOwnFile,
  isPackageFile,
  locationOfFrame,
  locationTextOf,
} from "@volley/engine/lib/call-sites/call-site.js";
import { shortLocation } from "@volley/engine/lib/call-sites/call-site-errors.js";
import {
  type ErrorDetails,
  type Failure,
  isUserError,
  type SerializedError,
  type UserPlace,
  VolleyError,
} from "@volley/engine/lib/errors.js";
import { codeFrame } from "./code-frame.js";
import { deserializeError } from "./deserialize-error.js";
import { printConcisely, shorten, withDetails } from "./print-failure.js";
import { framesOf, isFrame } from "./stack-frames.js";

/** Limits for the user's error message. The full message is available in `cause`. */
const MESSAGE_LINES_MAX = 3;
const MESSAGE_WIDTH_MAX = 400;
/** The maximum number of operators listed when it is unknown which one failed. */
const SUSPECTS_MAX = 4;

export interface ReportContext {
  /** Call site of the action: `collect at words.ts:12`. */
  readonly action: string;
  /** The stage's name and a lookup from site index to user function, if the stage is known. */
  readonly stage?:
    | {
        readonly name: string;
        readonly site: (index: number) => { readonly operator: string; readonly place: UserPlace };
        readonly functions?: (() => readonly { readonly operator: string; readonly place: UserPlace }[]) | undefined;
      }
    | undefined;
  readonly isInStream?: boolean | undefined;
  /** Maps a compiled location to the original source through source maps. If absent, locations are left unchanged. */
  readonly mapLocation?: ((place: UserPlace) => UserPlace) | undefined;
}

export function failureReport(failure: Failure, context: ReportContext): VolleyError {
  const suspects = diedSilently(failure) ? (context.stage?.functions?.() ?? []) : [];
  // If the stage has only one function, that function must be the cause.
  const only = suspects.length === 1 ? suspects[0] : undefined;
  const site = failure.details.site === undefined ? only : context.stage?.site(failure.details.site);
  const mapLocation = context.mapLocation ?? ((place) => place);
  const place = locationOf(failure, site?.place, mapLocation);
  const frame = place === undefined ? [] : codeFrame(place.file, place.line, place.column);
  const details: ErrorDetails = {
    ...failure.details,
    place,
    codeFrame: frame.length === 0 ? undefined : frame.join("\n"),
    operator: failure.details.operator ?? site?.operator,
  };
  const cause =
    failure.cause === undefined ? undefined : deserializeError(failure.cause, (stack) => mapStack(stack, mapLocation));
  const error = new VolleyError(
    failure.code,
    messageOf(failure, details, context, only === undefined ? suspects : []),
    {
      ...(cause === undefined ? {} : { cause }),
      details,
    },
  );
  // Show the stack of the user's function. The driver frames that created this error are of no use to the user.
  error.stack = [
    `VolleyError [${error.code}]: ${withDetails(error.message.split("\n"), details)}`,
    ...framesOf(cause),
  ].join("\n");
  printConcisely(error);
  return error;
}

/** Returns the location where user code threw, if the stack shows it, or else the operator's call site. */
function locationOf(
  failure: Failure,
  site: UserPlace | undefined,
  mapLocation: (place: UserPlace) => UserPlace,
): UserPlace | undefined {
  // Call sites come from driver stacks, which may already be source-mapped. Executor stacks never are.
  const mapSite = stacksAreMapped() ? (at: UserPlace) => at : mapLocation;
  if (failure.details.place !== undefined) return mapSite(failure.details.place);
  // Outside user functions the stack is Volley's own, unless user code terminated or blocked the thread.
  const isUsers = failure.details.site !== undefined || failure.code === "SLOT_LOST" || failure.code === "TASK_TIMEOUT";
  for (const line of isUsers ? framesOf(failure.cause) : []) {
    const place = locationOfFrame(line);
    if (place !== undefined && isFilePath(place.file) && !isPackageFile(place.file) && !isOwnFile(place.file))
      return mapLocation(place);
  }
  return site === undefined || site.file === "" ? undefined : mapSite(site);
}

/** A thread or process that was killed or ran out of memory cannot report what it was running. */
function diedSilently({ code, details, cause }: Failure): boolean {
  if (details.site !== undefined || details.place !== undefined) return false;
  if (code === "SLOT_LOST" || code === "TASK_TIMEOUT") return cause?.stack === undefined;
  return code === "OUT_OF_MEMORY" || code === "EXECUTOR_LOST";
}

function messageOf(
  failure: Failure,
  details: ErrorDetails,
  context: ReportContext,
  suspects: readonly { readonly operator: string; readonly place: UserPlace }[],
): string {
  const head = headOf(failure, details);
  const lines = [...truncateLines(head), ...hints(failure, context), ...where(details, context)];
  if (suspects.length > 0) lines.push(`  which ran ${listed(suspects)}`);
  if (details.place !== undefined) lines.push(shortLocation(details.place));
  return lines.join("\n");
}

function headOf(failure: Failure, details: ErrorDetails): string {
  if (failure.code === "NOT_ITERABLE" && details.operator !== undefined)
    return `${details.operator}: ${failure.message}`;
  if (failure.code !== "USER_FUNCTION_FAILED") return failure.message;
  const thrown = failure.cause === undefined ? failure.message : describeError(failure.cause);
  return details.operator === undefined
    ? `a function threw ${thrown}`
    : `the function passed to ${details.operator} threw ${thrown}`;
}

/** The message of a SuppressedError says nothing about its two errors, so they are described in the order of events. */
function describeError({ name, message, error, suppressed }: SerializedError): string {
  if (error === undefined || suppressed === undefined) return `${name}: ${message}`;
  return `${describeError(suppressed)}\nand then a disposal threw ${describeError(error)}`;
}

/** Says how a converted loop gets back what it had: another try for one call, or one call at a time. */
function hints(failure: Failure, { isInStream }: ReportContext): string[] {
  if (!isUserError(failure)) return [];
  const { isCall, isPermanent, isParallel } = failure.details;
  const lines: string[] = [];
  if (isCall === true && isPermanent !== true) lines.push("  To repeat a call that fails, pass the option retry.");
  // A stream has no `coalesce`.
  if (isParallel === true && isInStream !== true) {
    const remedy = isCall === true ? "coalesce(1) first, and pass concurrency: 1" : "coalesce(1) first";
    lines.push(`  The stage ran on several threads. If its calls must not overlap, call ${remedy}.`);
  }
  return lines;
}

function listed(suspects: readonly { readonly operator: string; readonly place: UserPlace }[]): string {
  const shown = suspects
    .slice(0, SUSPECTS_MAX)
    .map(({ operator, place }) => `${operator} at ${fileNameOf(place.file)}:${place.line}`);
  const more = suspects.length - shown.length;
  return shown.join(", ") + (more > 0 ? ` and ${more} more` : "");
}

function where(details: ErrorDetails, context: ReportContext): readonly string[] {
  const parts: string[] = [];
  if (details.stageId !== undefined)
    parts.push(`stage ${details.stageId}${context.stage === undefined ? "" : ` (${context.stage.name})`}`);
  if (details.partition !== undefined) parts.push(`partition ${details.partition}`);
  if (details.attempt !== undefined) parts.push(`attempt ${details.attempt + 1}`);
  const host = details.host === undefined ? "" : ` on ${details.host}`;
  if (details.executorId !== undefined) parts.push(`executor ${details.executorId}${host}`);
  const lines = parts.length === 0 ? [] : [`  in ${parts.join(", ")}`];
  if (context.action !== "") lines.push(`  during ${context.action}`);
  return lines;
}

function truncateLines(text: string): readonly string[] {
  const lines = text.split("\n");
  const kept = lines.slice(0, MESSAGE_LINES_MAX).map((line) => shorten(line, MESSAGE_WIDTH_MAX));
  if (lines.length > MESSAGE_LINES_MAX)
    kept[kept.length - 1] = `${kept[kept.length - 1]} ... (${lines.length - MESSAGE_LINES_MAX} more lines)`;
  return kept;
}

/** Source-maps each frame, and drops the frames of the generated stage program, of Volley and of its Node callers. */
export function mapStack(stack: string, mapLocation: (place: UserPlace) => UserPlace): string {
  const lines = stack.split("\n").flatMap((line) => (isFrame(line) ? mapFrame(line, mapLocation) : line));
  while (/^\s+at .*node:internal\//.test(lines.at(-1) ?? "")) lines.pop();
  return lines.join("\n");
}

function mapFrame(line: string, mapLocation: (place: UserPlace) => UserPlace): readonly string[] {
  const place = locationOfFrame(line);
  if (place === undefined) return [line];
  if (isOwnFile(place.file) || place.file.startsWith("volley:")) return [];
  const { file, line: at, column } = mapLocation(place);
  return [line.replace(locationTextOf(line), () => `${file}:${at}:${column}`)];
}
