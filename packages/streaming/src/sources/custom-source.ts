import { setImmediate } from "node:timers/promises";
import { userFunctionError } from "volley/extend";
import { showValue } from "volley/internal";
import { invalidArgument } from "../core/arguments.js";
import { type Offset, sameOffset } from "../core/log-records.js";
import { returnedRdd } from "./returned-rdd.js";
import { BuiltInSource, type CustomSource, type ReaderContext, type SourceReader } from "./source.js";

/** Adapts a user's source to the interface that queries use. */
export class CustomSourceAdapter<T> extends BuiltInSource<T> {
  readonly kind = "custom";
  readonly #source: CustomSource<T>;

  constructor(source: CustomSource<T>) {
    super();
    this.#source = source;
  }

  open({ context, signal }: ReaderContext): SourceReader<T> {
    const source = this.#source;
    /** After `limitToAvailable`, the ends of the batches that remain. */
    let plannedEnds: Offset[] | undefined;

    const latestOffset = async (start: Offset) =>
      toJson(
        (await callSource("latestOffset", () => source.latestOffset(structuredClone(start) ?? undefined))) ?? start,
      );

    return {
      // The source may limit each batch, so the only way to find its end is to follow its offsets.
      async limitToAvailable(start) {
        const ends: Offset[] = [];
        for (let from = start, end = await latestOffset(from); !sameOffset(from, end);) {
          ends.push(end);
          const next = await latestOffset(end);
          // A source that keeps changing always has a next offset. If its answer for `from` has changed too, then no limit
          // had shortened that answer, which was therefore its end.
          if (!sameOffset(end, next) && !sameOffset(end, await latestOffset(from))) break;
          from = end;
          end = next;
          await setImmediate(undefined, { signal });
        }
        plannedEnds = ends;
      },
      removeLimit() {
        plannedEnds = undefined;
      },
      async poll(start) {
        if (plannedEnds === undefined) return latestOffset(start);
        if (plannedEnds.length > 0 && sameOffset(plannedEnds[0], start)) plannedEnds.shift();
        return plannedEnds[0] ?? start;
      },
      async replan(start, end) {
        const latest = await latestOffset(start);
        return sameOffset(latest, start) ? end : latest;
      },
      async hasMore(end) {
        return !sameOffset(end, plannedEnds?.at(-1) ?? end);
      },
      async read(start, end) {
        const [from, to] = structuredClone([start ?? undefined, end]);
        const rdd = await callSource("getBatch", () => source.getBatch(context, from, to));
        return returnedRdd(rdd, "a source's getBatch");
      },
    };
  }
}

async function callSource<R>(method: string, call: () => R | PromiseLike<R>): Promise<R> {
  try {
    return await call();
  } catch (error) {
    throw userFunctionError(method, error);
  }
}

/** Returns the offset as a restarted query would read it. */
function toJson(offset: unknown): Offset {
  const text = JSON.stringify(offset, (_key, value: unknown) => {
    const isLost =
      ["bigint", "function", "symbol"].includes(typeof value) ||
      (typeof value === "number" && !Number.isFinite(value)) ||
      value instanceof Map ||
      value instanceof Set;
    if (isLost) throw invalidArgument(`latestOffset must return JSON, but its result contains ${showValue(value)}`);
    return value;
  });
  return JSON.parse(text);
}
