/** Two short tests on a real MinIO server. s3.long.test.ts has the details and the faults. */

import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "volley";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { type Minio, startMinio } from "../../kit/minio.ts";
import { withoutTag } from "../../kit/part-names.ts";

let minio: Minio;
let vc: VolleyContext;
beforeAll(async () => {
  minio = await startMinio();
  vc = await VolleyContext.create({ master: "local[1]", s3: minio.options });
}, INSTALL_TIMEOUT_MS);
afterAll(async () => {
  await vc?.stop();
  await minio?.stop();
});

it("reads and saves objects that the AWS SDK writes and reads", async () => {
  const { client } = minio;
  await client.putObject({ Bucket: "test", Key: "in/a.txt", Body: "one\ntwo\n" });
  await client.putObject({ Bucket: "test", Key: "in/b.txt", Body: "three\n" });

  const lines = vc.textFile("s3://test/in").map((line) => line.toUpperCase());
  await lines.coalesce(1).saveAsTextFile("s3://test/out");

  const { Contents = [] } = await client.listObjectsV2({ Bucket: "test", Prefix: "out/" });
  expect(Contents.map(({ Key }) => withoutTag(Key!))).toEqual(["out/_SUCCESS", "out/part-00000"]);
  const { Body } = await client.getObject({ Bucket: "test", Key: Contents[1]!.Key });
  expect(await Body?.transformToString()).toBe("ONE\nTWO\nTHREE\n");
});

it("deletes nothing outside a directory because a journal in that directory says so", async () => {
  const { client } = minio;
  const journal = { state: "committed", uploads: [], removed: ["s3://test/precious"], manifest: "" };
  await client.putObject({ Bucket: "test", Key: "precious", Body: "kept" });
  await client.putObject({ Bucket: "test", Key: "planted/part-00000", Body: "a\n" });
  await client.putObject({ Bucket: "test", Key: "planted/_temporary/volley/job/open", Body: "open" });
  await client.putObject({
    Bucket: "test",
    Key: "planted/_temporary/volley/job/journal",
    Body: JSON.stringify(journal),
  });

  const saving = vc.range(0, 1).saveAsTextFile("s3://test/planted", { mode: "overwrite" });
  await expect(saving).rejects.toThrow("s3://test/precious is outside s3://test/planted");
  expect((await client.headObject({ Bucket: "test", Key: "precious" })).ContentLength).toBe(4);
});
