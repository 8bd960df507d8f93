import type { Workload } from "../kit/workload.ts";
import { rounded } from "../kit/workload.ts";

/** W16: the job does not name the columns to read, so they must be inferred from its function. Spark is told them. */
export const parquetColumns: Workload = {
  id: "w16",
  name: "parquet-columns",
  title: "W16 sum over two of eight Parquet columns, 2 M rows",
  goal: 1,
  dataSets: ["sales"],
  async volley({ vc, file }) {
    const sales = vc.parquetFile<{ quantity: number; price: number }>(file("sales"));
    return rounded(await sales.map((sale) => sale.quantity * sale.price).sum());
  },
};
