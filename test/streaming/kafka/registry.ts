/** The endpoints of a Schema Registry that serializers use. Confluent's own server is not in a public package registry. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

interface Version {
  readonly id: number;
  readonly subject: string;
  readonly version: number;
  readonly schema: string;
  readonly schemaType?: string;
}

export const REGISTRY_LOGIN = { username: "app", password: "registry-secret-41" };

export async function startRegistry() {
  const versions: Version[] = [];
  const state = { /** The status of every answer during an outage. */ outage: 0, paths: [] as string[] };
  const basic = `Basic ${btoa(`${REGISTRY_LOGIN.username}:${REGISTRY_LOGIN.password}`)}`;
  const server = createServer(async (request, response) => {
    const path = new URL(request.url!, "http://registry").pathname;
    const answer = (status: number, body: object) => void response.writeHead(status).end(JSON.stringify(body));
    state.paths.push(path);
    if (state.outage !== 0) return answer(state.outage, { error_code: state.outage });
    if (![basic, "Bearer token-7"].includes(request.headers.authorization!)) return answer(401, { error_code: 401 });
    const [, root, name = "", , version] = path.split("/").map(decodeURIComponent);
    const own = versions.filter(({ subject }) => subject === name);
    if (request.method === "POST") {
      const posted = (await json(request)) as Version;
      // Protobuf serializers post a compiled descriptor, for which a real registry finds the text that it has.
      const known = own.find(({ schema }) => schema === posted.schema || posted.schemaType === "PROTOBUF");
      if (known === undefined)
        versions.push({ ...posted, id: versions.length + 1, subject: name, version: own.length + 1 });
      return answer(200, known ?? versions.at(-1)!);
    }
    if (root !== "schemas" && root !== "subjects") return answer(404, { error_code: 404 });
    const found =
      root === "schemas"
        ? versions[Number(path.split("/")[3]) - 1]
        : own.at(version === "latest" ? -1 : Number(version) - 1);
    answer(found ? 200 : 404, found ?? { error_code: root === "schemas" ? 40403 : 40401 });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const stop = () => void server.close().closeAllConnections();
  return Object.assign(state, { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, stop });
}
