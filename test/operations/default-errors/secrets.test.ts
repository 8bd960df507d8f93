/** With default options, no message shows a credential, and PostgreSQL gets TLS if it offers that. */

import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { dirname, join } from "node:path";
import { TLSSocket } from "node:tls";
import { inspect } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { postgresQuery } from "volley/postgres";
import { SqlSession } from "volley/sql";
import { fileSink, memorySource, readStream } from "volley/streaming";
import { z } from "zod";
import { Authority } from "../../kit/certificates.ts";
import { feed, sharedContext, temporaryDirectories } from "../../streaming/kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();
const SECRET = "made-up-7c41d09e";

function eventsOfTest(): () => string {
  const events: unknown[] = [];
  const listener = { onEvent: (event: unknown) => void events.push(event) };
  context().addListener(listener);
  onTestFinished(() => context().removeListener(listener));
  return () => JSON.stringify(events);
}

it("hides the password of a row that fails", async () => {
  const events = eventsOfTest();
  const users = context().parallelize([{ name: "ada", login: { password: SECRET } }]);
  const failed = users.map((user) => {
    throw Object.assign(new Error(`bad user ${JSON.stringify(user)}`), user.login);
  });
  const printed = inspect(await failed.collect().catch((error) => error));
  await expect.poll(events).toContain("bad user");
  expect(printed).toContain('record: { name: "ada", login: { password: [hidden] } }');
  expect(printed + events()).not.toContain(SECRET);
});

it("hides the secrets of a row's URLs, in the message too", async () => {
  const events = eventsOfTest();
  const row = { db: `postgres://app:${SECRET}@db.invalid/shop`, export: `https://files.invalid/a.csv?sig=${SECRET}` };
  const failed = context()
    .parallelize([{ ...row, pass: SECRET }])
    .map(({ db }) => {
      throw new Error(`cannot migrate ${db}`);
    });
  const error = await failed.collect().catch((error) => error);
  await expect.poll(events).toContain("cannot migrate postgres://db.invalid/shop");
  expect(inspect(error)).toContain("https://files.invalid/a.csv?[hidden]");
  expect(inspect(error) + error.stack + events()).not.toContain(SECRET);
});

it("prints no secret of a cause, from a source, a stream or a failure that the script wraps", async () => {
  const connect = (): never => {
    throw new Error(`cannot reach postgres://app:${SECRET}@db.invalid/shop`);
  };
  const ids = memorySource<number>();
  const sink = fileSink(newDirectory(), { format: "json" });
  const query = await readStream(context(), ids).map(connect).writeStream({ sink, checkpointLocation: newDirectory() });
  for (const fail of [
    () => context().fromAsyncIterable(connect).count(),
    () => feed(query, ids, [1]),
    () => context().range(0, 1).map(connect).count(),
  ]) {
    const error = await fail().catch((error) => error);
    expect(error.cause.message).toContain(SECRET);
    // Node prints an uncaught error without custom inspection.
    const uncaught = inspect(new Error("the job has failed", { cause: error }), { customInspect: false, depth: 5 });
    expect(uncaught).toContain("cannot reach postgres://db.invalid/shop");
    expect(uncaught + inspect(error)).not.toContain(SECRET);
  }
});

it("gives the position of a ragged CSV line, and none of its values", async () => {
  const path = join(newDirectory(), "users.csv");
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `name,password\nada,x\nbob,${SECRET},admin\n`);
  const { read } = await SqlSession.create(context());
  const schema = { name: "varchar", password: "varchar" };
  for (const rows of [context().csvFile(path), read.csv(path), read.csv(path, { schema })]) {
    const printed = inspect(await rows.collect().catch((error) => error));
    expect(printed).toMatch(/byte 20|line:? 3/i);
    expect(printed).not.toContain(SECRET);
  }
});

it("hides the password of a row that a sink refuses", async () => {
  const users = memorySource<{ id: number; password: string }>();
  const sink = fileSink(newDirectory(), { format: "json", schema: z.object({ id: z.int(), password: z.string() }) });
  const query = await readStream(context(), users).writeStream({ sink });
  await expect(feed(query, users, [{ id: 0.5, password: SECRET }])).rejects.toThrow('{"id":0.5,"password":[hidden]}');
});

/**
 * Starts a server that answers each start-up message with an error. See "SSL Session Encryption" and "Message Formats" in the
 * PostgreSQL manual. test/data/postgres/postgres.test.ts has the real server.
 */
async function mockPostgres(tls: "offers" | "declines" | "rejects") {
  const SSL_REQUEST = 80877103;
  const pem = new Authority("test").issue({ names: ["localhost"] });
  const startups: string[] = [];
  const fail = (socket: Socket, kind: string, state: string) => {
    startups.push(kind);
    const fields = Buffer.from(`SFATAL\0C${state}\0Minvalid value "${SECRET}"\0\0`);
    socket.end(Buffer.concat([Buffer.from([0x45, 0, 0, 0, fields.length + 4]), fields]));
  };
  const server = createServer((socket) => {
    socket.on("error", () => {});
    socket.once("data", (message: Buffer) => {
      if (message.readInt32BE(4) !== SSL_REQUEST) return fail(socket, "plain", "22P02");
      if (tls === "declines") return void socket.end("N");
      socket.write("S");
      const secure = new TLSSocket(socket, { isServer: true, ...pem }).on("error", () => {});
      secure.once("data", () => fail(secure, "TLS", tls === "rejects" ? "28000" : "22P02"));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { url: `postgres://user@127.0.0.1:${(server.address() as AddressInfo).port}/db`, startups };
}

it.each([
  ["offers", "", ["TLS"]],
  ["declines", "", ["plain"]],
  ["rejects", "", ["TLS", "plain"]],
  ["offers", "?sslmode=disable", ["plain"]],
] as const)(
  "connects to a PostgreSQL that %s TLS, with the parameters %j, and logs no value",
  async (tls, parameters, expected) => {
    const events = eventsOfTest();
    const { url, startups } = await mockPostgres(tls);
    const rows = postgresQuery(context(), { url: url + parameters, query: "SELECT $1", values: [[SECRET]] });
    await expect(rows.collect()).rejects.toMatchObject({ code: "INVALID_DATA" });
    expect(startups.slice(0, 2)).toEqual(expected);
    await expect.poll(events).toContain("invalid value");
    expect(events()).not.toContain(SECRET);
  },
);
