/** Further seeds of the differential fuzzer, run in this process. */

import { expect, it } from "vitest";
import { inProcess } from "./engines.ts";
import { firstFailure } from "./fuzz.ts";
import { smallProgram } from "./generator/program.ts";

it.each([201, 301])("100 random programs from seed %i agree with plain arrays", async (first) => {
  expect(await firstFailure(smallProgram, [inProcess(false), inProcess(true)], first, 100)).toBeUndefined();
});
