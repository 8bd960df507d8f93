/** Users' functions whose answer would be wrong fail with default options, and the remedy in the message cures them. */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { sharedContext } from "volley/testing";
import { expectRefusal } from "../../kit/warnings.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", warnings: {}, logLevel: "silent" });

describe("flatMap", () => {
  it.each(["to be", "a", ""])("refuses the string %j", async (line) => {
    const lines = shared.vc.parallelize([line]);
    const flattened = lines.flatMap((text): Iterable<string> => text.trim());
    await expectRefusal("STRING_FLATTENED", flattened.collect(), "[text]", "[...text]");
    expect(await lines.flatMap((text) => [text]).collect()).toEqual([line]);
    expect(await lines.flatMap((text) => [...text]).collect()).toEqual([...line]);
  });
});
