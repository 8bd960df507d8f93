/** Chooses the addresses that the processes of a cluster listen on and announce. */

import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { listenAddress } from "@volley/engine/wire/loopback.js";

/** Any port will do, because connecting a UDP socket only looks up the route and sends nothing. */
const DISCARD_PORT = 9;

/** Returns the local address that this machine uses to reach `host`. Rejects with NO_EXECUTORS if there is no route. */
export async function localAddressTowards(host: string): Promise<string> {
  try {
    const { address, family } = await lookup(host.replace(/^\[|\]$/g, ""));
    const socket = createSocket(family === 6 ? "udp6" : "udp4");
    try {
      socket.connect(DISCARD_PORT, address);
      await once(socket, "connect");
      return socket.address().address;
    } finally {
      socket.close();
    }
  } catch (cause) {
    throw new VolleyError("NO_EXECUTORS", `there is no route to the cluster at ${host}: ${(cause as Error).message}`, {
      cause,
    });
  }
}

/** Returns the address to listen on so that other machines reach this one as `host`. See `listenAddress`. */
export function listenAddressFor(host: string): Promise<string> {
  return lookup(host).then(
    ({ address }) => listenAddress(host, address),
    // Listening fails in the same way, and its error names the option.
    () => host,
  );
}
