/** Like stored-readers.mjs, for CSV files whose numbers and separators the driver samples. Do not change it. */

import { VolleyContext } from "volley";
import { z } from "zod";

const [input, output] = process.argv.slice(2);
const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
const schema = z.object({ name: z.string(), price: z.number() });
for (const name of ["commas", "semicolons", "decimal-commas"])
  await vc.csvFile(`${input}/${name}.csv`, { schema }).durable(`${output}/${name}`);
await vc.stop();
