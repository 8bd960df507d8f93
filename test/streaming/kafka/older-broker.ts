/** A proxy that makes a real broker offer only lower versions of its requests, and that closes the connection on a higher one. */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";

const API_VERSIONS = 18;

function onMessages(socket: Socket, handle: (message: Buffer) => void): void {
  let pending = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE()) {
      const message = pending.subarray(0, 4 + pending.readInt32BE());
      pending = pending.subarray(message.length);
      handle(message);
    }
  });
}

/** Returns the proxy's address, and the keys of the requests that it has passed on. */
export async function olderBroker(address: string, keyToVersion: Readonly<Record<number, number>>) {
  const port = Number(address.split(":")[1]);
  const endpoint = (of: number) => Buffer.concat([Buffer.from("127.0.0.1"), Buffer.of(0, 0, of >> 8, of & 255)]);
  const usedKeys = new Set<number>();
  const proxy = createServer((client) => {
    const broker = connect(port, "127.0.0.1");
    const keys: number[] = [];
    for (const socket of [client, broker])
      socket.on("error", () => {}).on("close", () => [client, broker].map((each) => each.destroy()));
    onMessages(client, (request) => {
      const key = request.readInt16BE(4);
      if (request.readInt16BE(6) > (keyToVersion[key] ?? Number.POSITIVE_INFINITY)) return void client.destroy();
      keys.push(key);
      usedKeys.add(key);
      broker.write(request);
    });
    onMessages(broker, (response) => {
      const count = keys.shift() === API_VERSIONS ? response[10]! - 1 : 0;
      for (let at = 11; at < 11 + 7 * count; at += 7)
        response.writeInt16BE(keyToVersion[response.readInt16BE(at)] ?? response.readInt16BE(at + 4), at + 4);
      const advertised = response.indexOf(endpoint(port));
      if (advertised >= 0) endpoint(ownPort).copy(response, advertised);
      client.write(response);
    });
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const ownPort = (proxy.address() as AddressInfo).port;
  return { address: `127.0.0.1:${ownPort}`, usedKeys };
}
