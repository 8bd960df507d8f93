/** Replaces undici's entry point where it is imported dynamically, so that only outside requests load the proxy agents. */
import "./undici-pool.mjs";
import EnvHttpProxyAgent from "undici/lib/dispatcher/env-http-proxy-agent.js";

export { EnvHttpProxyAgent };
