/** Timeouts and other HTTP settings shared by the driver and executor servers. */

import { CONTROL_BYTES_MAX } from "./limits.js";

/** For `http.createServer`. */
export const SERVER_OPTIONS = {
  /**
   * How often Node checks for timed-out requests. Together with `headersTimeout`, this drops slow headers within ten
   * seconds.
   */
  connectionsCheckingInterval: 1_000,
  headersTimeout: 8_000,
} as const;

function noSchemas(): never {
  throw new Error("routes validate their messages with zod");
}

/** For every use of fastify. Otherwise it loads ajv and fast-json-stringify, which the bundles leave out. */
export const WITHOUT_SCHEMAS = {
  schemaController: { compilersFactory: { buildValidator: noSchemas, buildSerializer: noSchemas } },
} as const;

/** For fastify. */
export const APP_OPTIONS = {
  ...WITHOUT_SCHEMAS,
  logger: false,
  /** A body may take any time while it makes progress, so each server must call `closeStalledBodies`. */
  requestTimeout: 0,
  /** Longer than any client keeps an idle socket, so that the server never closes one that is about to be used. */
  keepAliveTimeout: 72_000,
  bodyLimit: CONTROL_BYTES_MAX,
  exposeHeadRoutes: false,
  routerOptions: { maxParamLength: 128 },
  forceCloseConnections: true,
} as const;
