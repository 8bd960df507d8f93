import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { onEveryMaster } from "../../kit/masters.ts";

onEveryMaster("createDataFrame", (context) => {
  it("counts the calls of type inference toward the budget of its query", async () => {
    const session = await SqlSession.create(context());
    // Inference reads only the first partition.
    const many = context()
      .range(0, 1_200, 1, 2)
      .repartition(1)
      .union(context().range(0, 10, 1, 1))
      .mapAsync(async (id) => ({ id }), { maxCalls: 1_205 });
    await expect(session.createDataFrame(many).count()).rejects.toMatchObject({ code: "CALL_BUDGET_EXCEEDED" });
  });
});
