/** One job on a real MinIO server. s3.long.test.ts has the details and the faults. */

import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { INSTALL_TIMEOUT_MS } from "../kit/install.ts";
import { startMinio } from "../kit/minio.ts";

it("reads and saves objects that the AWS SDK writes and reads", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const { client, options, stop } = await startMinio();
  onTestFinished(stop);
  await client.putObject({ Bucket: "test", Key: "in/a.txt", Body: "one\ntwo\n" });
  await client.putObject({ Bucket: "test", Key: "in/b.txt", Body: "three\n" });

  await using vc = await VolleyContext.create({ master: "local[1]", s3: options });
  const lines = vc.textFile("s3://test/in").map((line) => line.toUpperCase());
  await lines.coalesce(1).saveAsTextFile("s3://test/out");

  const { Contents = [] } = await client.listObjectsV2({ Bucket: "test", Prefix: "out/" });
  expect(Contents.map(({ Key }) => Key)).toEqual(["out/_SUCCESS", "out/part-00000"]);
  const { Body } = await client.getObject({ Bucket: "test", Key: "out/part-00000" });
  expect(await Body?.transformToString()).toBe("ONE\nTWO\nTHREE\n");
});
