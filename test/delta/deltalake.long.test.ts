/** Delta tables that the deltalake package wrote, compared with the rows that it reads from them. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { globSync } from "tinyglobby";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { startFixture } from "../formats/kit.ts";
import { INSTALL_TIMEOUT_MS, installPython } from "../kit/install.ts";
import { startMinio } from "../kit/minio.ts";
import { expectedRows, plainRows, versionsOf } from "./kit.ts";

const { vc, newPath } = await startFixture();
const root = newPath();

beforeAll(() => {
  mkdirSync(root);
  const python = join(installPython("deltalake", "deltalake", "pyarrow"), "python");
  execFileSync(python, ["-B", join(import.meta.dirname, "write-with-deltalake.py"), root]);
}, INSTALL_TIMEOUT_MS);

describe("deltaTable", () => {
  it.each(["orders", "with-features"])("reads the versions of the table %s", async (name) => {
    const table = join(root, name);
    for (const version of versionsOf(table))
      expect(plainRows(await vc.deltaTable(table, { version }).collect())).toEqual(expectedRows(table, version));
    expect(plainRows(await vc.deltaTable(pathToFileURL(table)).collect())).toEqual(expectedRows(table));
  });
});

it("finds one row among 300 files in S3 with at most 20 requests", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const minio = await startMinio();
  onTestFinished(() => minio.stop());
  for (const Key of globSync("many-files/**", { cwd: root }))
    await minio.client.putObject({ Bucket: "test", Key, Body: readFileSync(join(root, Key)) });
  let requests = 0;
  const proxy = createServer((client) => {
    const upstream = connect(Number(new URL(minio.options.endpoint).port), "127.0.0.1");
    client.on("data", (data) => {
      requests += String(data).match(/^(GET|HEAD) /gm)?.length ?? 0;
    });
    client.on("error", () => upstream.destroy());
    upstream.on("error", () => client.destroy());
    client.pipe(upstream).pipe(client);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const endpoint = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const remote = await VolleyContext.create({ master: "local[1]", s3: { ...minio.options, endpoint } });
  onTestFinished(() => remote.stop());

  const session = await SqlSession.create(remote);
  session.read.delta("s3://test/many-files").createOrReplaceTempView("t");
  expect(await session.sql("select part from t where id = 123").collect()).toEqual([{ part: 123 }]);
  expect(requests).toBeLessThanOrEqual(20);
  expect(await remote.deltaTable("s3://test/many-files", { timestamp: new Date() }).count()).toBe(300);
});
