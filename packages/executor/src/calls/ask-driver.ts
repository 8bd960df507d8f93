import type { CallsReply, CallsRequest } from "@volley/engine/wire/messages.js";

/** Sends a request of the running task to the driver. It blocks the slot until the reply arrives. */
export type AskDriver = (request: CallsRequest["request"]) => CallsReply;
