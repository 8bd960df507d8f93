import { expect, it } from "vitest";
import { localDiskError, withLocalDiskFault } from "./local-disk-error.js";

it("blames the host only for a fault of the disk in its own directory", () => {
  const isHostFault = (message) => withLocalDiskFault({ message, details: {} }, "/d/e").details.isHostFault === true;
  expect(["EIO: /d/e/f", "/d/e: No space left on device", "EIO: /out", "ENOENT: /d/e"].map(isHostFault)).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(localDiskError("spill", "/d/e", new Error("no")).details).toEqual({ isHostFault: true });
});
