import { once } from "node:events";
import { createServer } from "node:net";

/** Below the range of ephemeral ports, so that no outgoing connection takes a port while its replica is down. */
let nextPort = 10_000 + ((process.pid * 101) % 20_000);

/** Returns a loopback port that is free. Replicas must know each other's ports before any of them listens. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = nextPort++;
    const server = createServer();
    try {
      await once(server.listen(port, "127.0.0.1"), "listening");
      await once(server.close(), "close");
      return port;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    }
  }
}
