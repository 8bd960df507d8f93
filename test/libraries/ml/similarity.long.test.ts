import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { minHashLSH } from "volley/ml";

it("joins a bucket that is larger than the executor's memory", { timeout: 300_000 }, async () => {
  const vc = await VolleyContext.create({ master: "local-cluster[1,1,128]", progress: false });
  try {
    // 40,000 strings of 5,000 characters are 190 MiB.
    const many = vc
      .range(0, 40_000, 1, 2)
      .map((id) => ({ text: `${id} `.repeat(5000).slice(0, 5000), features: [1, 1] }));
    const few = vc.parallelize([{ features: [1, 1] }], 1);
    expect(
      await minHashLSH({ inputCol: "features", outputCol: "hashes", numHashTables: 1 })
        .approxSimilarityJoin(many, few, 0.1)
        .count(),
    ).toBe(40_000);
  } finally {
    await vc.stop();
  }
});
