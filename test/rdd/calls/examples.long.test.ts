import { execFile } from "node:child_process";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { INSTALL_TIMEOUT_MS, installOnce } from "../../kit/install.ts";
import { useStrictWarnings } from "../../kit/warnings.ts";
import { temporaryDirectory } from "./counting-server.ts";

useStrictWarnings();

/**
 * Installs the library with the model in its cache, so that the example needs no network. The install script of
 * onnxruntime-node would download libraries for GPUs.
 */
const INSTALL_MODEL = `mkdir "$DIR"; cd "$DIR"; echo "{}" > package.json
  npm install --silent --ignore-scripts @huggingface/transformers@3
  for file in config.json tokenizer.json tokenizer_config.json onnx/model_quantized.onnx; do
    curl -fsSL --create-dirs -o "node_modules/@huggingface/transformers/.cache/$1/$file" "https://huggingface.co/$1/resolve/main/$file"
  done`;

async function run(name: string, args: string[] = [], env = {}): Promise<string> {
  const script = resolve(import.meta.dirname, `../../../examples/${name}.ts`);
  const options = { env: { ...process.env, ...env } };
  return (await promisify(execFile)(process.execPath, ["--import", "tsx", script, ...args], options)).stdout;
}

it("the second run of the HTTP example has the same result and makes no call", { timeout: 120_000 }, async () => {
  expect(await run("http-api")).toMatch(
    /^first run: (\d{3,}) airports.*, 3\d{3} calls\nsecond run: \1 airports.*, 0 calls\n$/,
  );
});

it("the embeddings example saves unit vectors that reflect meaning", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const tools = installOnce("transformers-3-minilm", INSTALL_MODEL, "Xenova/all-MiniLM-L6-v2");
  const TRANSFORMERS_MODULE = join(tools, "node_modules/@huggingface/transformers/dist/transformers.node.mjs");
  const directory = temporaryDirectory();
  const output = await run("embeddings", [directory, "40"], { TRANSFORMERS_MODULE });

  const vc = await VolleyContext.create({ master: "local[1]" });
  const saved = vc.parquetFile<{ word: string; text: string; embedding: number[] }>(join(directory, "parquet"));
  const rows = await saved.collect().finally(() => vc.stop());
  expect(rows.map(({ embedding }) => embedding.length)).toEqual(new Array(40).fill(384));
  const vectorOf = (word: string) => rows.find((row) => row.word === word)!.embedding;
  const similarity = (a: string, b: string) => vectorOf(a).reduce((sum, x, i) => sum + x * vectorOf(b)[i]!, 0);
  expect(similarity("diet", "diet")).toBeCloseTo(1, 3);
  expect(similarity("low-fat_diet", "low-sodium_diet")).toBeGreaterThan(similarity("low-fat_diet", "tuck"));
  const keys = rows.map(({ word, text }) => `${word}: ${text}`);
  const cosine = (i: number, j: number) =>
    rows[i]!.embedding.reduce((sum, x, at) => sum + x * rows[j]!.embedding[at]!, 0);
  const distinct = keys.filter((key, i) => !keys.some((other, j) => other < key && cosine(i, j) >= 0.9));
  expect(output).toContain(`${distinct.length} definitions remain`);
});

it("the setup example uses a connection and a locale in tasks", { timeout: 120_000 }, async () => {
  expect(await run("client-setup")).toMatch(/^SFO: San Francisco\nORD: Chicago\nBoston: Zu groß.*\n$/);
});
