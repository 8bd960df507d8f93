import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";

/** Returns a URL on loopback for each id. It holds all the ports at once, because the system may hand out a port again as soon as it is closed. */
export async function freeUrls(ids: string[]): Promise<Record<string, string>> {
  const servers = ids.map(() => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return Object.fromEntries(ids.map((id, index) => [id, `http://127.0.0.1:${ports[index]}`]));
}
