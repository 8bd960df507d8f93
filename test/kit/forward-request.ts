import { type IncomingMessage, request, type ServerResponse } from "node:http";

/**
 * Forwards a request to the server at `origin`, and its reply to the client unless `onReply` handles it. If the
 * connection to the server fails, so does the client's. MinIO resets a reused connection after a failed conditional write.
 */
export function forwardRequest(
  origin: string,
  incoming: IncomingMessage,
  response: ServerResponse,
  onReply = (reply: IncomingMessage): unknown => reply.pipe(response.writeHead(reply.statusCode!, reply.headers)),
): void {
  const { method, url, headers } = incoming;
  incoming.pipe(request(origin + url, { method, headers }, onReply)).on("error", () => response.destroy());
}
