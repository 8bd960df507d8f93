/**
 * Replaces undici's entry point in the bundles with the connection pool and its request methods. The full entry point
 * also loads fetch, WebSocket, caches and mocks, and installs a global dispatcher in the user's process. Importing a
 * name that is not exported here fails the build.
 */
import api from "undici/lib/api/index.js";
import errors from "undici/lib/core/errors.js";
import Dispatcher from "undici/lib/dispatcher/dispatcher.js";
import Pool from "undici/lib/dispatcher/pool.js";

// undici's index.js does the same.
Object.assign(Dispatcher.prototype, api);

export { Dispatcher, errors, Pool };
