import { Field, Float64, Schema, type Table } from "apache-arrow";
import { type RDD, VolleyContext, VolleyError } from "volley";

export async function counts(lines: readonly string[]): Promise<[string, number][]> {
  await using vc = await VolleyContext.create({ master: "local[2]", appName: "typed" });
  const pairs: RDD<[string, number]> = vc
    .parallelize(lines)
    .flatMap((line) => line.split(" "))
    .map((word) => [word, 1]);
  const weights = pairs.context.broadcast(new Map([["a", 2]]));
  const weighed: RDD<[string, number]> = pairs.map(([word, n]) => [word, n * (weights.value.get(word) ?? 1)]);
  // @ts-expect-error: a row has no such field
  pairs.map((row) => row.nothing);
  // @ts-expect-error: only pairs have keys
  vc.parallelize([1, 2]).reduceByKey((a: number, b: number) => a + b);
  const code: string = new VolleyError("INTERNAL", "a test").code;
  if (code !== "INTERNAL") throw new Error(code);
  return weighed.reduceByKey((a, b) => a + b).collect();
}

export function doublePrices(vc: VolleyContext, table: Table): Promise<Table> {
  const prices: RDD<number> = vc.fromArrow<{ price: number }>(table, 2).map((row) => row.price * 2);
  // @ts-expect-error: a schema is a Schema of apache-arrow
  void prices.toArrow({ schema: { price: "float64" } });
  // @ts-expect-error: rows are not a table
  vc.fromArrow([{ price: 1 }]);
  return prices.toArrow({ schema: new Schema([new Field("price", new Float64())]) });
}
