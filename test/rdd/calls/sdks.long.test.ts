import { expect, it, onTestFinished } from "vitest";
import { runWithPackages } from "../../functions/closures/popular-packages.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { RETRY_AFTER_MS, startApiServer } from "./api-server.ts";

it("handles the failures of the real openai client, and returns the errors of SDKs as rows", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const { url, requests, stop } = await startApiServer();
  onTestFinished(stop);
  const main = `
    import { createOpenAI } from "@ai-sdk/openai";
    import { APICallError, embed } from "ai";
    import axios from "axios";
    import OpenAI from "openai";
    import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
    const baseURL = ${JSON.stringify(url)};
    const vc = await VolleyContext.create({ master: "local[1]" });
    const { client, stranger, model } = await vc.setup(() => ({
      client: new OpenAI({ baseURL, apiKey: "key", maxRetries: 0 }),
      stranger: new OpenAI({ baseURL, apiKey: "wrong", maxRetries: 0 }),
      model: createOpenAI({ baseURL, apiKey: "key" }).embedding("small"),
    }));
    const lengths = async (input, { signal }, by = client) =>
      (await by.embeddings.create({ model: "small", input, encoding_format: "float" }, { signal })).data.map((one) => one.embedding[0]);
    const rows = (...inputs) => vc.parallelize(inputs, 1);
    const code = (error) => error.code;
    const errorOf = (f) => rows("bad").mapAsync(f, { onError: (error) => error }).first();
    const retry = { minDelayMs: 1, when: (error) => error instanceof OpenAI.RateLimitError };
    const results = {
      paused: await rows("busy", "after").mapAsync(lengths, { retry: { attempts: 1 }, concurrency: 1, rateLimit: { calls: 100, perMs: 1000 }, onError: (error) => error.status }).collect(),
      halved: await rows("a", "bb", "bad", "cccc").mapChunksAsync(4, lengths, { retry, onError: (error) => error.status }).collect(),
      timedOut: await rows("slow").mapAsync(lengths, { timeoutMs: 500, onError: code }).first(),
      wrongKey: await rows("x", "y", "z").mapAsync((text) => lengths(text, {}, stranger), { onError: code, maxConsecutiveFailures: 3 }).count().catch(code),
      budget: await rows("k", "l", "m").mapAsync(lengths, { maxCalls: 2 }).count().catch(code),
    };
    const fromOpenai = await errorOf((text) => lengths(text, {}));
    const fromAi = await errorOf((value) => embed({ model, value }));
    const fromAxios = await errorOf((input) => axios.post(baseURL + "/embeddings", { input }, { proxy: false, headers: { authorization: "Bearer key" } }));
    results.errors = [
      [fromOpenai instanceof OpenAI.BadRequestError, fromOpenai.status, fromOpenai.headers["content-type"]],
      [fromAi instanceof APICallError, fromAi.statusCode, fromAi.message],
      [fromAxios.name, fromAxios.response.status, fromAxios.response.data, JSON.stringify({ ...fromAxios }).includes("Bearer")],
    ];
    await vc.stop();
    console.log(JSON.stringify(results));`;
  expect(await runWithPackages({ "main.mjs": main })).toEqual({
    paused: [429, [5]],
    halved: [1, 2, 400, 4],
    timedOut: "CALL_TIMED_OUT",
    wrongKey: "TOO_MANY_FAILED_CALLS",
    budget: "CALL_BUDGET_EXCEEDED",
    errors: [
      [true, 400, "application/json"],
      [true, 400, "refused"],
      ["AxiosError", 400, { error: { message: "refused" } }, false],
    ],
  });
  const requestOf = (text: string) => requests.find(({ input }) => input.includes(text))!;
  expect(requestOf("after").atMs - requestOf("busy").atMs).toBeGreaterThanOrEqual(RETRY_AFTER_MS);
});
