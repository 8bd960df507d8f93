/** Objects from Node modules that are rebuilt on executors from their observable state. */

import { AsyncLocalStorage } from "node:async_hooks";
import type { KeyObject } from "node:crypto";
import { Stream } from "node:stream";
import { types } from "node:util";
import { NODE } from "@volley/engine/closure/envelope-format.js";
import type { NodeDescription } from "@volley/engine/closure/envelope-writer.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { isReferent } from "../graph/graph.js";
import { urlOf } from "../inspector/function-urls.js";
import { builtinRef } from "../modules/module-refs.js";
import { channelByName } from "./channels.js";

/**
 * Returns false if the value is not such an object. An AsyncLocalStorage qualifies only while it is empty, because a
 * request's store is local to the process.
 */
export function describeRebuiltObject(run: CaptureRun, node: GraphNode, value: object): boolean {
  const description = descriptionOf(run, node, value);
  if (description === undefined) return false;
  node.description = description;
  node.hard = (description.slots ?? []).filter(isReferent);
  for (const slot of node.hard) run.graph.reach(slot, node, { kind: "silent" });
  return true;
}

function descriptionOf(run: CaptureRun, node: GraphNode, value: object): NodeDescription | undefined {
  const name = value.constructor?.name;
  const stream = standardStream(value);
  if (stream !== undefined) return { kind: NODE.global, strings: ["process", stream] };
  // The callback cannot be read, and it is never guaranteed to be called anyway.
  if (value instanceof FinalizationRegistry)
    return { kind: NODE.construct, strings: ["FinalizationRegistry"], numbers: [1], slots: [Boolean] };
  if (name === "Timeout" && isHeldByPackage(run, node.from) && urlOf(run, value.constructor).startsWith("node:"))
    return { kind: NODE.called, strings: ["node:timers", "setTimeout"], slots: [Boolean, 0] };
  if (/Channel$/.test(name)) return channelByName(value);
  if (types.isKeyObject?.(value) === true) return keyNode(value as KeyObject);
  if (name === "StringDecoder" && builtinRef(value.constructor) !== undefined)
    return decoderNode(value as unknown as Decoder);
  if (value.constructor !== AsyncLocalStorage || (value as AsyncLocalStorage<unknown>).getStore() !== undefined)
    return undefined;
  // Node exports the class through a getter, so scanning the module's exports does not find it.
  const ref = { specifier: "node:async_hooks", file: "", path: ["AsyncLocalStorage"] };
  run.addModuleReference(AsyncLocalStorage, ref, node, { kind: "silent" });
  return { kind: NODE.construct, strings: ["Reflect", "construct"], numbers: [2], slots: [AsyncLocalStorage, []] };
}

/**
 * Detects `process.stdout` and `process.stderr`, which map to the executor's own. Node opens them on first access, so
 * only streams are compared with them.
 */
function standardStream(value: object): string | undefined {
  if (!(value instanceof Stream)) return undefined;
  const { fd, constructor } = value as Stream & { readonly fd?: unknown };
  const mayBe = fd === 1 || fd === 2 || constructor.name === "WritableWorkerStdio";
  return mayBe ? ["stdout", "stderr"].find((name) => Reflect.get(process, name) === value) : undefined;
}

/**
 * A timer held by a package (such as a self-cleaning cache) becomes an expired timer on executors. The user's own
 * timers are rejected.
 */
function isHeldByPackage(run: CaptureRun, holder: GraphNode | undefined): boolean {
  if (holder === undefined) return false;
  const maker: unknown = typeof holder.value === "object" ? holder.value.constructor : holder.value;
  return typeof maker === "function" && isPackageFile(urlOf(run, maker));
}

/** Properties that are missing from Node's type definitions. */
interface Decoder {
  readonly encoding: string;
  readonly lastNeed: number;
}

/** Returns undefined if the decoder holds an incomplete character. */
function decoderNode({ encoding, lastNeed }: Decoder): NodeDescription | undefined {
  if (lastNeed > 0) return undefined;
  return { kind: NODE.called, strings: ["node:string_decoder", "StringDecoder"], slots: [encoding] };
}

function keyNode(key: KeyObject): NodeDescription {
  const [maker, slot] =
    key.type === "secret"
      ? ["createSecretKey", key.export()]
      : key.type === "public"
        ? ["createPublicKey", key.export({ type: "spki", format: "pem" })]
        : ["createPrivateKey", key.export({ type: "pkcs8", format: "pem" })];
  return { kind: NODE.called, strings: ["node:crypto", maker as string], slots: [slot] };
}
