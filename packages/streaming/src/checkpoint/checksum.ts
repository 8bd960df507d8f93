/** Reads and writes the objects of a checkpoint, all of which end with a checksum. */

import { VolleyError } from "volley";
import type { StorageDirectory } from "volley/extend";
import { checkedPayload, withChecksum } from "volley/internal";

/** Returns the payload of an object. Throws FILE_DAMAGED if the object is missing or fails its checksum. */
export function verified(bytes: Uint8Array | undefined, path: string): Uint8Array {
  if (bytes === undefined) throw damaged(path, "is missing");
  const payload = checkedPayload(bytes);
  if (payload === undefined) throw damaged(path, "fails its checksum");
  return payload;
}

export function encodeRecord(record: object): Uint8Array {
  return withChecksum([Buffer.from(JSON.stringify(record))]);
}

export async function readRecord<T>(directory: StorageDirectory, name: string): Promise<T> {
  const payload = verified(await directory.read(name), `${directory.path}/${name}`);
  return JSON.parse(new TextDecoder().decode(payload)) as T;
}

export function damaged(path: string, problem: string): VolleyError {
  return new VolleyError(
    "FILE_DAMAGED",
    `the checkpoint is damaged: ${path} ${problem}. Restore it from a backup, or use a new checkpointLocation, which starts without state and may repeat or skip input`,
    { details: { path } },
  );
}
