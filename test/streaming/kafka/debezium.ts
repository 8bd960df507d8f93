/** Debezium's embedded engine. Needs Maven and Java 25. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { KafkaMessage } from "volley/streaming";
import { installMaven } from "../../kit/install.ts";
import { JAVA_FLAGS } from "./broker.ts";

const ARTIFACTS = ["embedded", "connector-postgres"].map((name) => `io.debezium:debezium-${name}:3.8.0.Final`);

/** Captures the changes of the table `source.customers`. The server needs `wal_level=logical`. */
export function captureChanges(url: string) {
  const program = fileURLToPath(new URL("Capture.java", import.meta.url));
  const child = spawn("java", [...JAVA_FLAGS, "-cp", installMaven("debezium-3.8", ...ARTIFACTS), program, url]);
  let stderr = "";
  child.stderr.on("data", (chunk) => {
    stderr += chunk;
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    /** Waits for the next events. */
    async take(count: number): Promise<KafkaMessage[]> {
      const events: KafkaMessage[] = [];
      while (events.length < count) {
        const line = await lines.next();
        if (line.done) throw new Error(`Debezium has exited:\n${stderr}`);
        const [key = null, value = null] = line.value.split("\t").map((part) => (part === "null" ? null : part));
        events.push({ key, value });
      }
      return events;
    },
    async stop(): Promise<void> {
      if (child.exitCode === null && child.kill("SIGKILL")) await once(child, "exit");
    },
  };
}
