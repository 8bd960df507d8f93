import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startMinio } from "../../kit/minio.ts";
import { countingServer, upTo } from "./counting-server.ts";

it("lets a newer application on S3 reuse the results and fence the older", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const minio = await startMinio();
  onTestFinished(minio.stop);
  const { call, calls } = await countingServer();
  const run = (vc: VolleyContext, count: number) =>
    vc
      .range(count)
      .mapAsync(call, { memoize: { path: "s3://test/memo", key: (id) => id } })
      .collect();
  await using older = await VolleyContext.create({ master: "local[1]", s3: minio.options });
  await using newer = await VolleyContext.create({ master: "local[1]", s3: minio.options });
  await run(older, 200);
  expect(await run(newer, 220)).toEqual(upTo(220).map((id) => 2 * id));
  await expect(run(older, 300)).rejects.toMatchObject({ code: "MEMO_IN_USE" });
  expect(calls).toHaveLength(220);
});
