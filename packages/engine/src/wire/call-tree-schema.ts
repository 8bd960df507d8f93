import * as z from "zod";
import { CALL_NODES_MAX, FRAME_KINDS, FRAME_TEXT_MAX } from "../lib/call-tree.js";

const count = z.number().int().min(0);

/** The nodes of a `CallTree`, in a report or in the event log. */
export const CallNodesSchema = z
  .array(
    z.strictObject({
      parent: z.number().int().min(-1),
      name: z.string().max(FRAME_TEXT_MAX),
      file: z.string().max(FRAME_TEXT_MAX),
      line: count,
      column: count,
      kind: z.enum(FRAME_KINDS),
      selfMs: z.number().min(0),
    }),
  )
  .max(CALL_NODES_MAX);
