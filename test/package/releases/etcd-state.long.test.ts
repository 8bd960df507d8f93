import { expect, it, onTestFinished } from "vitest";
import { clusterStatus, startMaster, startWorker } from "volley/cluster";
import { startEtcd } from "../../kit/etcd.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { SECRET } from "./programs.ts";

it("a master stops at a state of a newer format in etcd", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const etcd = await startEtcd(temporaryDirectory());
  onTestFinished(etcd.stop);
  const open = () => startMaster({ secret: SECRET, store: "etcd", etcd: [etcd.url], port: 0 });
  const call = async (method: string, body: object) =>
    (await fetch(`${etcd.url}/v3/kv/${method}`, { method: "POST", body: JSON.stringify(body) })).json();

  const first = await open();
  const connection = { master: `volley://${first.address}`, secret: SECRET };
  await clusterStatus(connection);
  await (await startWorker({ ...connection, cores: 1 })).close();
  await first.close();
  const { kvs } = (await call("range", { key: btoa("volley/"), range_end: btoa("volley0") })) as {
    kvs: { key: string; value: string }[];
  };
  expect(kvs.map(({ value }) => JSON.parse(atob(value)).format)).toEqual([1]);

  await call("put", { key: kvs[0]?.key, value: btoa('{"format":2}') });
  await expect((await open()).closed).rejects.toThrow("run the newer version");
});
