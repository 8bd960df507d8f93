/** The comparison of answers.test.ts, for the other ways to run a query. */

import { describe } from "vitest";
import { startFixture } from "../fixture.ts";
import { compareWithSpark } from "./compare.ts";

const { vc } = await startFixture();

describe("distributed, with daylight saving time", () => compareWithSpark(vc, "America/New_York", "always"));
describe("as one query, in UTC", () => compareWithSpark(vc, "UTC", "auto"));
describe("distributed, in UTC", () => compareWithSpark(vc, "UTC", "always"));
