/** The scripts of geojson.ts. Arguments: the side, the GeoJSON file and the output. Each saves the districts with many residents as one array. */

import { createReadStream, writeFileSync } from "node:fs";
import { createRequire } from "node:module";

const [side, input, output] = process.argv.slice(2);
const RESIDENTS_MIN = 990;

async function loop() {
  const peer = createRequire(new URL("../.peers/node/package.json", import.meta.url));
  const { chain } = peer("stream-chain");
  const { parser } = peer("stream-json");
  const { pick } = peer("stream-json/filters/pick.js");
  const { streamArray } = peer("stream-json/streamers/stream-array.js");
  const features = chain([
    createReadStream(input),
    parser({ streamValues: false }),
    pick({ filter: "features" }),
    streamArray(),
  ]);
  const rows = [];
  for await (const { value } of features) {
    const { properties, geometry } = value;
    if (properties.residents >= RESIDENTS_MIN) rows.push({ name: properties.name, outline: geometry.coordinates });
  }
  writeFileSync(output, JSON.stringify(rows));
}

async function volley() {
  const { VolleyContext } = await import("volley");
  await using vc = await VolleyContext.create();
  const options = { singleFile: true, array: true };
  if (side === "RDD") {
    await vc
      .jsonFile(input, { rowsAt: "features" })
      .filter(({ properties }) => properties.residents >= RESIDENTS_MIN)
      .map(({ properties, geometry }) => ({ name: properties.name, outline: geometry.coordinates }))
      .saveAsJsonFile(output, options);
    return;
  }
  const { col, SqlSession } = await import("volley/sql");
  await (await SqlSession.create(vc)).read
    .json(input, { rowsAt: "features" })
    .where(col("properties.residents").ge(RESIDENTS_MIN))
    .select(col("properties.name").alias("name"), col("geometry.coordinates").alias("outline"))
    .write.json(output, options);
}

await (side === "loop" ? loop() : volley());
