/** `npm run bench sql insert-casts` measures the driver's CPU time for an INSERT whose values are each cast, as in dbt's seeds. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";

const ROWS = 400;

const warehouse = mkdtempSync(join(tmpdir(), "volley-bench-"));
await using vc = await VolleyContext.create({ master: "local[1]", progress: false });
const session = await SqlSession.create(vc, { warehouse });

/** `first` makes the values differ from those of earlier statements, which the session remembers. */
async function driverSeconds(first: number, write: (value: string, type: string) => string): Promise<number> {
  const rows = Array.from({ length: ROWS }, (_, index) => {
    const id = first + index;
    return `(${write(`${id}.0`, "bigint")}, ${write(`'item ${id}'`, "string")}, ${write("'2025-06-01'", "date")}, ${write(`${id}.25`, "double")})`;
  });
  const before = process.cpuUsage();
  await session.execute(`insert into items values ${rows.join(", ")}`);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

try {
  await session.execute("create table items (id bigint, name string, day date, price double)");
  const cast = (value: string, type: string) => `cast(${value} as ${type})`;
  await driverSeconds(0, cast);
  const plain = await driverSeconds(ROWS, (value) => value);
  const withCasts = await driverSeconds(2 * ROWS, cast);
  const note = `${withCasts.toFixed(2)} and ${plain.toFixed(2)} CPU s`;
  console.log(FIGURE_HEADINGS.join("\n"));
  console.log(
    figureRow({ name: "with casts, relative to without", value: withCasts / plain, unit: "times", goal: 2, note }),
  );
} finally {
  rmSync(warehouse, { recursive: true, force: true });
}
