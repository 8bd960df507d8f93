/** A key-value server on one replica, as its own process. The argument is JSON: replica options, `clientPort` and `version`. */

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { startReplica } from "volley/consensus";

const { clientPort, version: own, ...options } = JSON.parse(process.argv[2]);

const replica = await startReplica({
  ...options,
  stateMachine: {
    version: own,
    initial: () => new Map(),
    apply(state, { op, key, value }, version) {
      // Version 2 adds "append". A replica that applied it too early or too late would have another value than the others.
      if (op === "append" && (own < 2 || version < 2)) throw new Error("append is not supported");
      const previous = state.get(key) ?? "";
      state.set(key, op === "append" ? previous + value : value);
      return { state, result: previous };
    },
  },
});

function execute({ op, key, value, timeoutMs, stale }) {
  if (op === "status") return replica.status;
  if (op === "get") return replica.read((state) => state.get(key) ?? "", { timeoutMs, stale });
  return replica.propose({ op, key, value }, { timeoutMs });
}

createServer({ keepAliveTimeout: 600_000 }, async (request, response) => {
  try {
    response.end(JSON.stringify({ value: await execute(await json(request)) }));
  } catch (error) {
    response.end(JSON.stringify({ error: error.code ?? String(error) }));
  }
}).listen(clientPort, "127.0.0.1", () => process.send("ready"));

process.on("disconnect", () => process.exit());
