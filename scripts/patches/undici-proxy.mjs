/** What outside requests need of undici. They import it dynamically, and get a bundle of their own, which has HTTP/2. */
import "./undici-pool.mjs";
import EnvHttpProxyAgent from "undici/lib/dispatcher/env-http-proxy-agent.js";

export { EnvHttpProxyAgent };
