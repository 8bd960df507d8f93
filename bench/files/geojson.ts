/**
 * `npm run bench geojson`: a whole script filters the features of one GeoJSON document and saves one array, beside a loop with
 * stream-json, which `npm run bench peers` installs. Memory is the sum of the peaks of a script's processes, sampled as it runs.
 *
 * `--megabytes 600` is the size of the generated file.
 */

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";
import { inDirectory } from "../kit/in-directory.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const CORNERS = 40;
const SAMPLE_INTERVAL_MS = 200;
const { values } = parseArgs({ options: { megabytes: { type: "string", default: "600" } } });

function* document(bytes: number): Generator<string> {
  let piece = '{"type":"FeatureCollection","features":[';
  for (let id = 0, written = 0; written < bytes; id++) {
    const corner = (at: number) =>
      [5, 47].map((start) => Number((start + ((id * 7919 + at * start) % 1e6) / 1e5).toFixed(5)));
    const geometry = {
      type: "Polygon",
      coordinates: [Array.from({ length: CORNERS + 1 }, (_, at) => corner(at % CORNERS))],
    };
    const feature = JSON.stringify({
      type: "Feature",
      properties: { name: `District ${id}`, residents: id % 1000 },
      geometry,
    });
    piece += id === 0 ? feature : `,${feature}`;
    written += feature.length + 1;
    if (id % 1000 > 0) continue;
    yield piece;
    piece = "";
  }
  yield `${piece}]}`;
}

async function run(side: string, input: string) {
  const output = `${input}.${side}.json`;
  const start = performance.now();
  const script = join(import.meta.dirname, "geojson-sides.mjs");
  const child = spawn(process.execPath, [script, side, input, output], { stdio: "inherit" });
  let peakBytes = 0;
  const sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, usageOfTree(child.pid as number).peakBytes);
  }, SAMPLE_INTERVAL_MS);
  const [status] = await once(child, "exit").finally(() => clearInterval(sampler));
  const seconds = (performance.now() - start) / 1000;
  assert.equal(status, 0, side);
  return { seconds, peakBytes, rows: JSON.parse(await readFile(output, "utf8")) as unknown };
}

await inDirectory(async (directory) => {
  const input = join(directory, "districts.geojson");
  await writeFile(input, document(Number(values.megabytes) * 1e6));
  const loop = await run("loop", input);
  console.log(FIGURE_HEADINGS.join("\n"));
  for (const side of ["RDD", "DataFrame"]) {
    const { seconds, peakBytes, rows } = await run(side, input);
    assert.deepEqual(rows, loop.rows, side);
    const note = `${seconds.toFixed(1)} and ${loop.seconds.toFixed(1)} s`;
    console.log(
      figureRow({ name: `${side}, relative to the loop`, value: seconds / loop.seconds, unit: "times", goal: 1, note }),
    );
    console.log(figureRow({ name: `${side}, memory`, value: peakBytes / 2 ** 20, unit: "MiB", goal: 512 }));
  }
});
