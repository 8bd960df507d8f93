/** The inputs of the everyday jobs. DuckDB writes them, so that no engine reads only files of its own. */
import { renameSync } from "node:fs";
import { sized } from "./workload.ts";

export const SHOP_FILES = ["events.json", "events.csv", "events.parquet", "users.json"] as const;
export type ShopFile = (typeof SHOP_FILES)[number];

function query(file: ShopFile, scale: number): string {
  const users = sized(100_000, scale);
  if (file === "users.json")
    return `select i::int as id, 'user' || i || '@example.com' as email, ['free', 'plus', 'pro'][1 + i % 3] as plan
      from range(${users}) t(i)`;
  return `select i::int as id, timestamptz '2026-01-01 00:00:00Z' + to_milliseconds(i * 2503) as time,
      (i * 7919 % ${users})::int as userId, md5((i // 7)::text) as sessionId,
      ['CH', 'DE', 'FR', 'IT', 'AT', 'US', 'JP', 'BR', 'IN', 'NG'][1 + i * 31 % 97 % 10] as country,
      ['phone', 'desktop', 'tablet'][1 + i * 17 % 101 % 3] as device,
      'https://shop.example.com/p/' || (i * 613 % 4999) || '?ref=' || (i % 89) as url,
      'SKU-' || (i * 613 % 4999) as sku, (i * 13 % 103 % 6)::int as quantity,
      (i * 104729 % 50000 / 100)::double as price, case when i % 11 = 0 then 'SAVE' || (i % 50) end as coupon
    from range(${sized(1_000_000, scale)}) t(i)`;
}

export async function saveShopFile(file: ShopFile, path: string, scale: number): Promise<void> {
  const format = file.split(".")[1];
  const rows = query(file, scale);
  const select =
    format === "parquet"
      ? rows
      : `select * ${file === "users.json" ? "" : "replace (strftime(time, '%Y-%m-%dT%H:%M:%S.%gZ') as time)"} from (${rows})`;
  // Loaded on use, so that it does not count towards the memory of a measured process.
  const { DuckDBInstance } = await import("@duckdb/node-api");
  const duckdb = await DuckDBInstance.create(":memory:");
  const connection = await duckdb.connect();
  await connection.run(`set timezone = 'UTC'`);
  await connection.run(`copy (${select}) to '${path.replaceAll("'", "''")}.part' (format ${format})`);
  connection.closeSync();
  duckdb.closeSync();
  renameSync(`${path}.part`, path);
}
