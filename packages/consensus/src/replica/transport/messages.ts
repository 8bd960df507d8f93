/**
 * What replicas send each other. Failures are assumed not to be Byzantine: a peer that has the secret and the same
 * version is trusted to follow the protocol, so the contents of protocol messages are not validated.
 */

import * as z from "zod";
import type { Addressed } from "../../core/consensus-node.js";

/** The version in the path changes with any incompatible change to these messages or those of the protocols. */
export const MESSAGES_PATH = "/consensus/v3/messages";
/** The status with which a replica refuses a sender that it knows with another data directory. */
export const DIRECTORY_REFUSED = 409;
export const CONTENT_TYPE = "application/octet-stream";

const Bytes = z.custom<Uint8Array>((value) => ArrayBuffer.isView(value));

/** A state that the cluster should reach. Unlike an operation, a desired state can be retried safely. */
const DesiredState = z.discriminatedUnion("type", [
  z.object({ type: z.literal("add"), id: z.string(), url: z.string() }),
  z.object({ type: z.literal("remove"), id: z.string() }),
  z.object({ type: z.literal("transfer"), id: z.string() }),
]);
export type DesiredState = z.infer<typeof DesiredState>;

export const PeerMessage = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("protocol"),
    message: z.custom<Addressed>((value) => typeof value === "object" && value !== null),
  }),
  // A proposal has no reply. The proposer learns the outcome when it applies the command itself.
  z.object({ kind: z.literal("propose"), data: Bytes }),
  z.object({ kind: z.literal("read"), requestId: z.string() }),
  z.object({ kind: z.literal("desiredState"), requestId: z.string(), desiredState: DesiredState }),
  // The request is complete once its sender has applied `index`.
  z.object({ kind: z.literal("done"), requestId: z.string(), index: z.int() }),
  z.object({ kind: z.literal("invalid"), requestId: z.string(), reason: z.string() }),
]);
export type PeerMessage = z.infer<typeof PeerMessage>;
export type LeaderRequest = Extract<PeerMessage, { kind: "propose" | "read" | "desiredState" }>;
export type LeaderReply = Extract<PeerMessage, { kind: "done" | "invalid" }>;

/** The body of an HTTP request. */
export const Envelope = z.object({
  protocol: z.string(),
  /** Identifies the cluster. Empty if the sender joined later. */
  founders: z.array(z.string()).readonly(),
  from: z.string(),
  /** Lets a joining replica answer a leader whose address it has not learned yet. */
  fromUrl: z.url(),
  to: z.string(),
  /** The ids of the data directories that the sender knows, including its own. */
  directoryIds: z.array(z.tuple([z.string(), z.string()]).readonly()).readonly(),
  /** The version of the sender's state machine and the hash of its source. */
  code: z.string(),
  messages: z.array(Bytes),
});
export type Envelope = z.infer<typeof Envelope>;
