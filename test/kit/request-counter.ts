import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";

/** Starts a proxy that counts the GET and HEAD requests to an HTTP server on a loopback port. */
export async function countRequests(server: string) {
  let requests = 0;
  const proxy = createServer((client) => {
    const upstream = connect(Number(new URL(server).port), "127.0.0.1");
    client.on("data", (data) => {
      requests += String(data).match(/^(GET|HEAD) /gm)?.length ?? 0;
    });
    client.on("error", () => upstream.destroy());
    upstream.on("error", () => client.destroy());
    client.pipe(upstream).pipe(client);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  return { endpoint, count: () => requests, close: () => void proxy.close() };
}
