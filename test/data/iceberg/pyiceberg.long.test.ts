/** Tables that pyiceberg wrote to SeaweedFS's catalog. That has no authentication and vends nothing, so a gateway adds both. */

import { createHash, createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { type IcebergCatalog, VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { boot } from "../../cluster/boot-process.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { failureOf } from "../formats/kit.ts";
import { type Catalog, parseRows, startCatalog, writeWithPyiceberg } from "./catalog.ts";
import { plainRows } from "./kit.ts";

const directory = mkdtempSync(join(tmpdir(), "volley-iceberg-"));
let server: Catalog;
let catalog: IcebergCatalog;
let vc: VolleyContext;
let session: SqlSession;
let expected: { name: string; path: string; snapshotId?: string; rows: unknown[] }[];

beforeAll(async () => {
  server = await startCatalog();
  await writeWithPyiceberg(server, directory, "all");
  expected = parseRows(readFileSync(join(directory, "expected.json"), "utf8"));
  catalog = { uri: server.uri, prefix: "warehouse" };
  vc = await VolleyContext.create({ master: "local[2]", s3: server.s3, logLevel: "silent" });
  session = await SqlSession.create(vc);
}, INSTALL_TIMEOUT_MS);
afterAll(async () => {
  await vc?.stop();
  await server?.stop();
  rmSync(directory, { recursive: true });
});

/** `answer` returns a status and a body, or undefined to pass the request on. `edit` changes the JSON of a table. */
async function gateway(
  answer: (request: IncomingMessage, body: string) => [number, object] | undefined,
  edit = (json: string) => json,
) {
  const proxy = createServer(async (request, response) => {
    const own = answer(request, await text(request));
    if (own !== undefined) return response.writeHead(own[0]).end(JSON.stringify(own[1]));
    const reply = await fetch(server.uri + request.url);
    const json = await reply.text();
    return response.writeHead(reply.status).end(request.url!.includes("/tables/") ? edit(json) : json);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => proxy.close().closeAllConnections());
  return { ...catalog, uri: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
}

/** Adds members to a JSON object without rounding its snapshot ids. The later of two equal keys counts. */
const withMembers = (json: string, members: object) =>
  `${json.trim().slice(0, -1)},${JSON.stringify(members).slice(1)}`;
const countOrders = (options: IcebergCatalog) => vc.icebergTable("shop.orders", { catalog: options }).count();

it("reads every snapshot as pyiceberg does", async () => {
  expect(expected.length).toBeGreaterThan(8);
  for (const { name, path, snapshotId, rows } of expected) {
    const tables = [
      await vc.icebergTable(name, { catalog, snapshotId }).collect(),
      await vc.icebergTable(path, { snapshotId }).collect(),
      await session.read.iceberg(name, { catalog, snapshotId }).collect({ bigints: true }),
    ];
    for (const table of tables) expect(plainRows(table), `${name} ${snapshotId}`).toEqual(plainRows(rows));
  }
});

it.each([
  ["hidden", "id = 5", true],
  ["hidden", `"at" < timestamptz '1970-01-01 00:00:00Z'`, true],
  ["hidden", `"at" >= timestamptz '1970-01-03 00:00:00Z'`, true],
  ["hidden", "name = 'é=%41'", true],
  ["hidden", "name is null", true],
  ["periods", `"at" >= timestamptz '1970-01-01 06:00:00Z'`, true],
  ["periods", "day >= date '2026-02-01'", true],
  ["periods", `"local" between timestamp '2026-01-01 02:00:00' and timestamp '2026-01-01 03:00:00'`, true],
  ["periods", "big = 9007199254740995", true],
  ["evolved", "address.zip = 4", true],
  ["evolved", "id between 7 and 8", true],
  ["evolved", "name = 'a/b c'", true],
  ["evolved", "price < -4 or large = 9007199254741005", true],
  ["evolved", "ratio > 1000", false],
  ["identity", "ok and day > date '2026-01-01'", true],
])("skips files of %s for %s, and loses no row", async (name, condition, skips) => {
  session.read.iceberg(`shop.${name}`, { catalog }).createOrReplaceTempView("t");
  const filtered = session.sql(`select id from t where ${condition}`);
  const all = await session.sql(`select id, ${condition} as passes from t`).collect();
  const passing = all.filter(({ passes }) => passes === true).map(({ id }) => ({ id }));
  expect(passing).not.toEqual([]);
  expect(plainRows(await filtered.collect())).toEqual(plainRows(passing));
  if (skips) expect(await filtered.explain()).toMatch(/files: \d+ of \d+/);
});

it("reports a missing table and a missing snapshot", async () => {
  expect((await failureOf(vc.icebergTable("shop.nothing", { catalog }).count())).code).toBe("FILE_NOT_FOUND");
  expect((await failureOf(vc.icebergTable("shop.orders", { catalog, snapshotId: 7n }).count())).message).toContain(
    "no snapshot 7",
  );
});

it("sends a token, replaces an expired one, and shows neither in errors", async () => {
  let valid = "first-token";
  const secured = await gateway(({ url, headers }, body) => {
    if (url === "/v1/oauth/tokens")
      return body === "grant_type=client_credentials&client_id=me&client_secret=s%3A1&scope=catalog"
        ? [200, { access_token: valid }]
        : [400, { error: "invalid_client" }];
    return headers.authorization === `Bearer ${valid}`
      ? undefined
      : [401, { error: { message: `bad ${headers.authorization}` } }];
  });
  expect(await countOrders({ ...secured, token: valid })).toBe(3);
  expect(await countOrders({ ...secured, headers: { Authorization: `Bearer ${valid}` } })).toBe(3);
  const orders = session.read.iceberg("shop.orders", { catalog: { ...secured, credential: "me:s:1" } });
  expect(await orders.count()).toBe(3);
  valid = "second-token";
  expect(await orders.count()).toBe(3);
  for (const wrong of [{ token: "hunter2" }, { credential: "me:hunter2" }])
    expect(await failureOf(countOrders({ ...secured, ...wrong }))).toMatchObject({
      code: "UNAUTHORIZED",
      message: expect.not.stringContaining("hunter2"),
    });
});

it("signs requests with Signature Version 4", async () => {
  const sha256 = (data: string) => createHash("sha256").update(data).digest("hex");
  const secured = await gateway(({ url = "", headers }) => {
    const [, scope = "", names = "", signature] = /Credential=[^/]+\/(.*), SignedHeaders=(.*), Signature=(.*)/.exec(
      headers.authorization!,
    )!;
    const [path = "", query = ""] = url.split("?");
    const signed = names.split(";").map((name) => `${name}:${headers[name]}\n`);
    const request = ["GET", path.replaceAll("%", "%25"), query, signed.join(""), names, sha256("")].join("\n");
    const parts = [...scope.split("/"), ["AWS4-HMAC-SHA256", headers["x-amz-date"], scope, sha256(request)].join("\n")];
    let key: Buffer = Buffer.from(`AWS4${server.s3.credentials.secretAccessKey}`);
    for (const part of parts) key = createHmac("sha256", key).update(part).digest();
    return key.toString("hex") === signature && scope.includes("/eu-west-1/glue/") ? undefined : [403, {}];
  });
  const options = {
    ...secured,
    warehouse: "arn:a/b",
    prefix: "wareh%6Fuse",
    sigv4: { region: "eu-west-1", service: "glue" },
  };
  expect(await countOrders(options)).toBe(3);
});

it("a cluster without credentials reads with vended ones, which are renewed and serve only their table", async () => {
  const { accessKeyId, secretAccessKey } = server.s3.credentials;
  let loads = 0;
  const vending = await gateway(
    () => undefined,
    (json) => {
      loads++;
      const keys = { "s3.access-key-id": accessKeyId, "s3.secret-access-key": secretAccessKey };
      const config = { ...keys, "s3.session-token-expires-at-ms": String(Date.now()) };
      return withMembers(json, {
        config: { "s3.endpoint": server.s3.endpoint },
        "storage-credentials": [
          // The longest matching prefix applies.
          { prefix: "s3://", config: { ...config, "s3.secret-access-key": "wrong" } },
          { prefix: "s3://warehouse", config },
        ],
      });
    },
  );
  const secret = "s".repeat(32);
  const s3 = { ...server.s3, credentials: { accessKeyId, secretAccessKey: "wrong" } };
  const cluster = await VolleyContext.create({ master: "external", driverHost: "127.0.0.1", secret, s3 });
  const host = boot({ driver: cluster.driverAddress, dir: mkdtempSync(join(directory, "host-")) });
  host.child.stdin!.write(`${secret}\n`);
  onTestFinished(async () => {
    await cluster.stop();
    await host.ended;
  });
  const { name, path, rows } = expected[0]!;
  expect(plainRows(await cluster.icebergTable(name, { catalog: vending }).collect())).toEqual(plainRows(rows));
  expect(loads).toBeGreaterThan(1);
  expect((await failureOf(cluster.icebergTable(path).count())).code).toBe("UNAUTHORIZED");
});

it("uses vended credentials outside the table's directory only under allowedRoots", async () => {
  const { accessKeyId, secretAccessKey } = server.s3.credentials;
  const keys = { "s3.access-key-id": accessKeyId, "s3.secret-access-key": secretAccessKey };
  const moved = await gateway(
    () => undefined,
    (json) =>
      withMembers(json.replace(/"location":"[^"]*"/, '"location":"s3://warehouse/moved"'), {
        "metadata-location": "s3://warehouse/moved/metadata/v1.metadata.json",
        "storage-credentials": [{ prefix: "s3://warehouse", config: { ...keys, "s3.endpoint": server.s3.endpoint } }],
      }),
  );
  const s3 = { ...server.s3, credentials: { accessKeyId, secretAccessKey: "wrong" } };
  await using other = await VolleyContext.create({ master: "local[1]", s3, logLevel: "silent" });
  const { name, path, rows } = expected[0]!;
  expect((await failureOf(other.icebergTable(name, { catalog: moved }).count())).code).toBe("PATH_NOT_ALLOWED");
  const allowedRoots = [path.replace(/\/metadata\/[^/]*$/, "")];
  expect(plainRows(await other.icebergTable(name, { catalog: moved, allowedRoots }).collect())).toEqual(
    plainRows(rows),
  );
});

it("neither a location nor an endpoint from the catalog gets the driver's own access", async () => {
  const edited = (edit: (json: string) => string) => gateway(() => undefined, edit);
  const elsewhere = await edited((json) => withMembers(json, { config: { "s3.endpoint": "http://127.0.0.1:1" } }));
  expect(await countOrders(elsewhere)).toBe(3);
  const local = await edited((json) => json.replaceAll("s3://warehouse", directory));
  const widened = await edited((json) =>
    json
      .replace(/"location":"[^"]*"/, '"location":"s3://warehouse"')
      .replace(/"manifest-list":"[^"]*"/g, '"manifest-list":"s3://warehouse/a.avro"'),
  );
  for (const options of [local, widened]) expect((await failureOf(countOrders(options))).code).toBe("PATH_NOT_ALLOWED");
});
