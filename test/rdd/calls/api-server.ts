/** A server with the embeddings endpoint of OpenAI's API, whose inputs select its failures. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

export const RETRY_AFTER_MS = 1_000;

/**
 * The embedding of a text is its length. The input `bad` gets status 400, `busy` gets 429 the first time, and `slow`
 * gets no response. `/status/N` responds with that status, and `/echo/text` with that text.
 */
export async function startApiServer() {
  const requests: { input: string[]; atMs: number }[] = [];
  const server = createServer(async (request, response) => {
    const send = (status: number, body: object, headers = {}) =>
      response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(body));
    const fail = (status: number, headers = {}) => send(status, { error: { message: "refused" } }, headers);
    const [, route, argument] = request.url!.split("/");
    if (route === "echo") return response.end(argument);
    if (route === "status") return fail(Number(argument));
    const body = (await json(request)) as { input: string | string[] };
    const input = [body.input].flat();
    const isFirstBusy = input.includes("busy") && !requests.some((earlier) => earlier.input.includes("busy"));
    requests.push({ input, atMs: performance.now() });
    if (request.headers.authorization !== "Bearer key") return fail(401);
    if (input.includes("bad")) return fail(400);
    if (isFirstBusy) return fail(429, { "retry-after": String(RETRY_AFTER_MS / 1_000) });
    const data = input.map(({ length }, index) => ({ index, embedding: [length] }));
    return input.includes("slow") || send(200, { data });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url,
    requests,
    closeIdle: () => server.closeIdleConnections(),
    stop: () => server.close().closeAllConnections(),
  };
}
