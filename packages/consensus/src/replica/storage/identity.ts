/** The file that ties a data directory to one replica. */

import { join } from "node:path";
import * as z from "zod";
import { volleyError } from "../../errors.js";
import { readIfExists, writeAtomically } from "./files.js";

export const IDENTITY_FILE = "replica.json";

/** The version of the directory's layout and of the records in it. */
const FORMAT = 1;

/** Whose data a directory holds. Using another replica's votes and promises would break the protocols. */
export interface Identity {
  readonly id: string;
  readonly protocol: string;
  /** The sorted ids of the cluster's first members, or none if this replica joined later. */
  readonly founders: readonly string[];
  /** The version of the state machine and the hash of its source. It may change from one start to the next. */
  readonly code?: string | undefined;
}

const IdentityFile = z.object({
  format: z.number(),
  id: z.string(),
  protocol: z.string(),
  founders: z.array(z.string()),
  incarnation: z.int().nonnegative(),
  code: z.coerce.string().optional(),
  /** The ids of this replica's directory and of its peers' directories. See `directory-ids.ts`. */
  directoryIds: z
    .array(z.tuple([z.string(), z.string()]).readonly())
    .readonly()
    .optional(),
  /** See `state-hash.ts`. Older directories lack it. */
  stateHash: z.object({ index: z.int(), code: z.string(), hash: z.string() }).optional(),
});
type IdentityFile = z.infer<typeof IdentityFile>;
export type StoredIdentity = Identity & Pick<IdentityFile, "incarnation" | "directoryIds" | "stateHash">;

/** Returns what the last start wrote, or undefined if the file is missing. Throws DATA_DIR_MISMATCH. */
export async function checkIdentity(dir: string, expected: Identity): Promise<IdentityFile | undefined> {
  const path = join(dir, IDENTITY_FILE);
  const contents = await readIfExists(path);
  if (contents === undefined) return undefined;
  // A later format may have other fields, which must not be reported as damage.
  const { format } = parse(IdentityFile.pick({ format: true }), path, contents);
  if (format !== FORMAT) {
    throw volleyError(
      "DATA_DIR_MISMATCH",
      `${dir} has format ${format}, but this Volley reads format ${FORMAT}; run the newer version that wrote it`,
    );
  }
  const stored = parse(IdentityFile, path, contents);
  if (describe(stored) !== describe(expected)) {
    throw volleyError(
      "DATA_DIR_MISMATCH",
      `${dir} belongs to ${describe(stored)}, not to ${describe(expected)}; correct the options or use another directory`,
    );
  }
  return stored;
}

export async function writeIdentity(dir: string, identity: StoredIdentity): Promise<void> {
  await writeAtomically(join(dir, IDENTITY_FILE), `${JSON.stringify({ format: FORMAT, ...identity })}\n`);
}

function parse<T>(schema: z.ZodType<T>, path: string, contents: Buffer): T {
  try {
    return schema.parse(JSON.parse(contents.toString()));
  } catch (cause) {
    throw volleyError("LOG_DAMAGED", `${path} is damaged; replace this replica with a new member`, cause);
  }
}

/** The `peers` of a Raft replica may follow membership changes, but those of a Paxos replica must stay the same. */
function describe({ id, protocol, founders }: Identity): string {
  return `${protocol} replica "${id}"${protocol === "paxos" ? ` of ${JSON.stringify(founders)}` : ""}`;
}
