/** The program that `Uploader` runs to finish its uploads while the driver's process exits. */

import { buffer } from "node:stream/consumers";
import { deserialize } from "node:v8";
import { Stores } from "@volley/storage/stores.js";
import { putObject, type UploadRequest } from "./uploader.js";

async function upload(): Promise<void> {
  const { options, objects } = deserialize(await buffer(process.stdin)) as UploadRequest;
  const stores = Stores.onDriver(options);
  try {
    for (const [url, contents] of objects) await putObject(stores, url, contents);
  } finally {
    stores.close();
  }
}

upload().catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
