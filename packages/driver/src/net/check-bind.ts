import { VolleyError } from "@volley/engine/lib/errors.js";
import { warnInProcess } from "@volley/engine/lib/process-warnings.js";
import { isLoopback } from "@volley/engine/wire/loopback.js";

/** Throws INVALID_OPTION for a non-loopback address without TLS, unless `insecure` is set. */
export function checkBind(host: string, hasTls: boolean, insecure: boolean): void {
  if (isLoopback(host) || hasTls) return;
  if (!insecure) {
    throw new VolleyError(
      "INVALID_OPTION",
      `driverHost is ${host}, which other machines can reach: set tls, or insecure: true if everyone on that network is allowed to run code on this machine`,
    );
  }
  warnInProcess(
    "INSECURE_NETWORK",
    `Volley listens on ${host} without TLS: secrets, functions and data can be read in transit`,
  );
}
