/** The routes that only the driver of a cluster has. They are described in `engine/wire/cluster.ts`. */

import { createReadStream } from "node:fs";
import { VolleyError } from "@volley/engine/lib/errors.js";
import {
  CodeRequestSchema,
  ExitRequestSchema,
  FileRequestSchema,
  JoinRequestSchema,
} from "@volley/engine/wire/cluster.js";
import { decodeFrames, encodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import type { FastifyInstance } from "fastify";
import type { ClusterServices } from "./cluster-services.js";
import { HttpError } from "./http-error.js";
import { parseMessage } from "./parse-message.js";

/** Objects in storage directories are sent whole. */
const FILE_BODY_BYTES_MAX = 1 << 30;

export function addClusterRoutes(app: FastifyInstance, services: ClusterServices): void {
  const json = { config: { scope: "executor", contentType: "application/json" } };
  app.get("/v1/program", { config: { scope: "executor", caller: "host" } }, () => services.program());
  app.post("/v1/join", { config: { ...json.config, caller: "host" } }, async ({ body }) =>
    services.join(parseMessage(JoinRequestSchema, body as string)),
  );
  app.post("/v1/exit", { config: { ...json.config, caller: "starting" } }, async ({ body }) => {
    services.exited(parseMessage(ExitRequestSchema, body as string));
    return {};
  });
  app.post("/v1/code", json, ({ body }) => services.code(parseMessage(CodeRequestSchema, body as string)));
  app.get("/v1/archives/:hash", { config: { scope: "executor" } }, async ({ params }) => {
    const path = services.archive((params as { hash: string }).hash);
    if (path === undefined) throw new HttpError(404, "BLOCK_LOST", "the driver has no such archive");
    return createReadStream(path);
  });
  const framed = { config: { scope: "executor", contentType: FRAMES_TYPE }, bodyLimit: FILE_BODY_BYTES_MAX };
  app.post("/v1/files", framed, async ({ body }) => Buffer.concat(await serveFile(services, body as Uint8Array)));
}

/** A storage error is part of the reply, so that the task fails with the same error as it would locally. */
async function serveFile(services: ClusterServices, body: Uint8Array): Promise<readonly Uint8Array[]> {
  const { json, frames } = decodeFrames(body);
  const request = parseMessage(FileRequestSchema, json);
  try {
    const bytes = await services.file(request, frames[0] ?? new Uint8Array(0));
    return encodeFrames("{}", bytes === undefined ? [] : [bytes]);
  } catch (error) {
    if (!VolleyError.is(error)) throw error;
    const { code, message, details } = error;
    return encodeFrames(JSON.stringify({ failure: { code, message, details } }), []);
  }
}
