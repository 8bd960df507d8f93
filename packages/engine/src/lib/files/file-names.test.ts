import { isUtf8 } from "node:buffer";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { decodeFileName, systemPath } from "./file-names.js";

it("any bytes survive as a file name, and valid UTF-8 decodes as usual", async () => {
  const piece = fc.oneof(
    fc.uint8Array({ maxLength: 3 }),
    fc.constantFrom("a", "é", "日", "💀", "\ufffd", "\ufeff").map((text) => Buffer.from(text)),
  );
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const bytes = Buffer.concat(pieces);
      const name = decodeFileName(bytes);
      expect(Buffer.from(systemPath(name))).toEqual(bytes);
      if (isUtf8(bytes)) expect(systemPath(name)).toBe(bytes.toString());
    }),
    { seed: 1, numRuns: 1000 },
  );
});
