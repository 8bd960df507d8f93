/** Delta tables that the deltalake package wrote, compared with the rows that it reads from them. */

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { globSync } from "tinyglobby";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startMinio } from "../../kit/minio.ts";
import { countRequests } from "../../kit/request-counter.ts";
import { startFixture } from "../formats/kit.ts";
import { expectedRows, plainRows, versionsOf } from "./kit.ts";
import { installDeltalake } from "./oracles.ts";

const { vc, newPath } = await startFixture();
const root = newPath();

beforeAll(() => {
  mkdirSync(root);
  execFileSync(installDeltalake(), ["-B", join(import.meta.dirname, "write-with-deltalake.py"), root]);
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
  const proxy = await countRequests(minio.options.endpoint);
  onTestFinished(proxy.close);
  const { endpoint } = proxy;
  const remote = await VolleyContext.create({ master: "local[1]", s3: { ...minio.options, endpoint } });
  onTestFinished(() => remote.stop());

  const session = await SqlSession.create(remote);
  session.read.delta("s3://test/many-files").createOrReplaceTempView("t");
  expect(await session.sql("select part from t where id = 123").collect()).toEqual([{ part: 123 }]);
  expect(proxy.count()).toBeLessThanOrEqual(20);
  expect(await remote.deltaTable("s3://test/many-files", { timestamp: new Date() }).count()).toBe(300);
});
