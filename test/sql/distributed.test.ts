/** Runs the tests of other files again, in sessions that distribute every query. */

import { describe, vi } from "vitest";

vi.stubEnv("SQL_DISTRIBUTE", "always");
await (await import("./fixture.ts")).shareContext();
describe("DataFrames", () => import("./data-frame.test.ts").then(() => undefined));
describe("files", () => import("./files.test.ts").then(() => undefined));
describe("traps", () => import("./traps.test.ts").then(() => undefined));
describe("zod schemas", () => import("./zod-schemas.test.ts").then(() => undefined));
