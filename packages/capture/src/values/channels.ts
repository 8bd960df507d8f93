import { channel, tracingChannel } from "node:diagnostics_channel";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { NodeDescription } from "@volley/engine/closure/envelope-writer.js";

/**
 * Serializes a node:diagnostics_channel channel, which many packages hold, by its name. Returns undefined for other
 * objects.
 */
export function channelByName(value: object): NodeDescription | undefined {
  const { name, start } = value as { readonly name?: unknown; readonly start?: { readonly name?: unknown } };
  if (typeof name === "string" && channel(name) === value) return called("channel", name);
  const traced = typeof start?.name === "string" ? /^tracing:(.*):start$/.exec(start.name)?.[1] : undefined;
  if (traced === undefined || channel(`tracing:${traced}:start`) !== start) return undefined;
  return Object.getPrototypeOf(tracingChannel(traced)) === Object.getPrototypeOf(value)
    ? called("tracingChannel", traced)
    : undefined;
}

function called(factory: string, name: string): NodeDescription {
  return { kind: NODE.called, strings: ["node:diagnostics_channel", factory], slots: [name] };
}
