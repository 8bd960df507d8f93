import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

/** Below the ephemeral ports, so that no outgoing connection or `listen(0)` takes a port before its server starts. */
const FIRST_PORT = 20_000;
const LAST_PORT = 29_999;

let nextPort = FIRST_PORT;

/**
 * Reserves a loopback TCP port until this process exits, for a server whose port must be known before it starts or
 * that is restarted. No other call returns the same port in that time, in this process or in another.
 */
export async function freePort(): Promise<number> {
  while (nextPort <= LAST_PORT) {
    const port = nextPort++;
    // The UDP port with the same number is the lock. It leaves the TCP port free, and cannot outlive the process.
    const lock = createSocket("udp4").unref();
    const server = createServer();
    try {
      await once(lock.bind(port, "127.0.0.1"), "listening");
      await once(server.listen(port, "127.0.0.1"), "listening");
      await once(server.close(), "close");
      return port;
    } catch (error) {
      lock.close();
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    }
  }
  throw new Error(`All ports from ${FIRST_PORT} to ${LAST_PORT} are in use`);
}
