import { expect, it } from "vitest";
import { formerNames } from "./rotated-names.js";

it.each([
  ["app.log", "app.log.1", true],
  ["app.log", "app.log.gz", true],
  ["app.log", "app.log.12.zst", true],
  ["app.log", "app.log-20260301.bz2", true],
  ["app.log", "app.log_2026-03-01T12", true],
  ["app.log", "app.1.log.gz", true],
  ["app.log", "app-20260301.log", true],
  ["app.log", "app.log.1.old", true],
  ["node-1.log", "node-1.2.log", true],
  ["app.log.1", "app.log.2.gz", true],
  ["app.1.log", "app.3.log.gz", true],
  ["app.log-20260301", "app.log-20260301.gz", true],
  ["app.log", "app-260301.log", true],
  ["app.log", "app__2026-03-01_00-00-00.log", true],
  ["app.log", "app.log", false],
  ["orders.csv", "orders-2.csv", false],
  ["orders.csv", "orders-000002.csv", false],
  ["orders.csv", "orders_2026.csv", false],
  ["orders.csv", "orders-12345.csv.gz", false],
  ["app.log", "app.log.copy", false],
  ["app.log", "app2.log", false],
  ["app.log.2", "app.log.1.gz", false],
  ["part.1.csv", "part.2.csv", false],
  ["part-1.csv", "part-2.csv.gz", false],
  ["stock.20260301.csv", "stock.20260302.csv.gz", false],
  ["stock-2026-03-01.csv", "stock-2026-03-02.csv", false],
  ["day/app.log", "day-1/app.log", false],
])("%s may have become %s: %s", (former, path, isFormer) => {
  expect(formerNames(`/logs/${path}`).includes(`/logs/${former}`)).toBe(isFormer);
});
