/** The nearest-neighbor join next to faiss and numpy, and with more vectors than an executor's memory holds. */

import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { nearestNeighborsJoin } from "volley/ml";
import { INSTALL_TIMEOUT_MS, installMlPeers } from "../../kit/install.ts";
import { differences, useContext } from "./kit.ts";

const context = useContext();
const SEARCH = `
import json, faiss, numpy as np
vectors = np.random.default_rng(1).standard_normal((1300, 97), dtype=np.float32)
index = faiss.IndexFlatL2(97)
index.add(vectors[300:])
squares, ids = index.search(vectors[:300], 5)
units = vectors.astype(float) / np.linalg.norm(vectors.astype(float), axis=1, keepdims=True)
cosine = 1 - units[:300] @ units[300:].T
print(json.dumps({
    "vectors": vectors.tolist(),
    "euclidean": [[q, int(i), float(s) ** 0.5] for q in range(300) for i, s in zip(ids[q], squares[q])],
    "cosine": [[int(q), int(i), cosine[q, i]] for q, i in np.argwhere(cosine <= 0.75)],
}))`;

it("finds the neighbors that faiss and numpy find", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const output = execFileSync(installMlPeers(), ["-c", SEARCH], { encoding: "utf8", maxBuffer: 1 << 28 });
  const peers = JSON.parse(output) as Record<"vectors" | "euclidean" | "cosine", number[][]>;
  const side = (vectors: number[][]) =>
    context().parallelize(
      vectors.map((v, id) => ({ id, v: Float32Array.from(v) })),
      3,
    );
  const [queries, items] = [side(peers.vectors.slice(0, 300)), side(peers.vectors.slice(300))];
  const sorted = (pairs: number[][]) => pairs.sort((a, b) => a[0]! - b[0]! || a[1]! - b[1]!);
  for (const params of [
    { distanceMeasure: "euclidean", k: 5 },
    { distanceMeasure: "cosine", maxDistance: 0.75 },
  ] as const) {
    const found = await nearestNeighborsJoin(queries, items, { inputCol: "v", ...params }).collect();
    const pairs = found.map(({ datasetA, datasetB, distCol }) => [datasetA.id, datasetB.id, distCol]);
    expect(pairs.length).toBeGreaterThan(1000);
    expect(differences(sorted(pairs), sorted(peers[params.distanceMeasure]), 1e-6)).toEqual([]);
  }
});

it("joins sides that are larger than the executor's memory", { timeout: 300_000 }, async () => {
  const vc = await VolleyContext.create({ master: "local-cluster[1,1,128]", progress: false });
  try {
    // The strings of each side are 160 MB.
    const side = (shift: number) =>
      vc.range(0, 4000, 1, 2).map((id) => ({ id, v: [id + shift, 1], text: String(id).padEnd(40_000, "x") }));
    const pairs = nearestNeighborsJoin(side(0.25), side(0), { inputCol: "v", distanceMeasure: "euclidean", k: 1 });
    const isRight = pairs.map(({ datasetA, datasetB, distCol }) => datasetA.text === datasetB.text && distCol === 0.25);
    expect(await isRight.collect()).toEqual(new Array(4000).fill(true));
  } finally {
    await vc.stop();
  }
});
