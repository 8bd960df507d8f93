/** Connections and processes that tasks leave open. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import pg from "pg";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { warningsOf } from "../../kit/warnings.ts";

async function startContext() {
  const vc = await VolleyContext.create({ master: "local[1]", stopTimeoutMs: 0, maxTaskAttempts: 1 });
  onTestFinished(() => vc.stop());
  return { vc, warnings: warningsOf(vc) };
}

it("warns once of connections that tasks leave open, and does not let them pile up", async () => {
  const sockets = new Set<Socket>();
  let most = 0;
  const server = createServer((socket) => {
    most = Math.max(most, sockets.add(socket).size);
    socket.on("close", () => sockets.delete(socket)).on("error", () => {});
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const { vc, warnings } = await startContext();
  await vc.range(0, 10, 1, 10).foreachAsync(async () => {
    const socket = connect(port, "127.0.0.1");
    await once(socket, "connect");
    await once(socket.destroy(), "close");
  });
  expect(warnings).toEqual([]);
  await vc.range(0, 24, 1, 24).foreachAsync(async () => void (await once(connect(port, "127.0.0.1"), "connect")));
  expect(warnings).toEqual([expect.stringMatching(/connections open.*vc\.setup/)]);
  expect(most).toBeLessThan(12);
});

it("refuses a captured pool whether or not the driver has used it, before a task sends anything", async () => {
  const sockets = new Set<Socket>();
  let queries = 0;
  // This much of PostgreSQL's protocol accepts a client and answers its queries.
  const ready = "Z\0\0\0\x05I";
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket)).on("error", () => {});
    socket.on("data", (bytes: Buffer) => {
      if (bytes[0] === 0) socket.write(`R\0\0\0\x08\0\0\0\0${ready}`);
      if (bytes.toString("latin1", 0, 1) !== "Q") return;
      queries++;
      socket.write(ready);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const options = { host: "127.0.0.1", port: (server.address() as AddressInfo).port, user: "app" };
  const { vc } = await startContext();
  const query = (pool: pg.Pool) => vc.range(0, 4, 1, 4).foreachAsync(async () => void (await pool.query("select 1")));
  const refusal = { code: "CLOSURE_CAPTURE", message: expect.stringMatching(/`pool.*vc\.setup/s) };

  // The pool must not close idle connections by itself.
  const captured = new pg.Pool({ ...options, idleTimeoutMillis: 0 });
  await expect(query(captured)).rejects.toMatchObject(refusal);
  await expect.poll(() => sockets.size).toBe(0);
  expect(queries).toBe(0);
  await captured.query("select 1");
  await expect(query(captured)).rejects.toMatchObject(refusal);
  await captured.end();

  const create = () => new pg.Pool(options);
  await query(await vc.setup(create, (pool) => pool.end()));
  expect(queries).toBe(5);
});

it("ends the child processes of a lost thread", async () => {
  const path = join(temporaryDirectory(), "pid");
  const { vc } = await startContext();
  const job = vc.range(0, 1).foreach(() => {
    writeFileSync(path, String(spawn("sleep", ["600"]).pid));
    process.exit(3);
  });
  await expect(job).rejects.toMatchObject({ code: "SLOT_LOST" });
  // No thread is left to wait for the process, so it stays a zombie until its executor ends.
  await expect.poll(() => readFileSync(`/proc/${readFileSync(path, "utf8")}/stat`, "utf8")).toMatch(/\) Z /);
});

it("refuses an object that points into WebAssembly's memory", async () => {
  class Encoder {
    __wbg_ptr = 1024;
  }
  const encoder = new Encoder();
  const { vc } = await startContext();
  const job = vc.range(0, 1).map(() => String(encoder));
  await expect(job.collect()).rejects.toThrow(/WebAssembly.*vc\.setup/s);
});
