/**
 * Replaces undici's entry point in the bundles with the connection pool and its request methods. The full entry point
 * also loads fetch, WebSocket, caches and mocks, and installs a global dispatcher in the user's process. Importing a
 * name that is not exported here fails the build.
 */
import api from "undici/lib/api/index.js";
import errors from "undici/lib/core/errors.js";
import Dispatcher from "undici/lib/dispatcher/dispatcher.js";
import UndiciPool from "undici/lib/dispatcher/pool.js";

// undici's index.js does the same.
Object.assign(Dispatcher.prototype, api);

/** Volley's servers speak only HTTP/1.1, so the bundles leave out the client of HTTP/2. A proxy must not be offered it either. */
export class Pool extends UndiciPool {
  constructor(origin, options) {
    super(origin, { ...options, allowH2: false });
  }
}

export { Dispatcher, errors };
