import { outsideClient } from "./outside-client.js";

/** The connections that all kinds of remote storage share. */
export const httpClient = outsideClient(() => import("undici"));
