/** Runs the tests of other files again, in sessions that run a query as one DuckDB query where they can. */

import { describe, vi } from "vitest";

vi.stubEnv("SQL_DISTRIBUTE", "auto");
await (await import("./fixture.ts")).shareContext();
describe("DataFrames", () => import("./data-frame.test.ts").then(() => undefined));
describe("files", () => import("./files.test.ts").then(() => undefined));
describe("traps", () => import("./traps.test.ts").then(() => undefined));
