/** The names that the examples of `volley/consensus` take for granted, on a real cluster. */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as consensus from "volley/consensus";
import { freePort } from "../../kit/free-port.ts";

export const CONSENSUS_NAMES = [...Object.keys(consensus).filter((name) => name !== "default"), "replica"];

type Options = consensus.ReplicaOptions<number, { add: number }, number>;

const stateMachine: Options["stateMachine"] = {
  initial: () => 0,
  apply: (total, { add }) => ({ state: total + add, result: total + add }),
};

/** Runs an example next to the other members that it mentions. Their ports, directories and secret are replaced. */
export async function inConsensusWorld(text: string, run: (world: Record<string, unknown>) => Promise<unknown>) {
  if (!/\breplica\b/.test(text)) return run({ ...consensus });
  const root = await mkdtemp(join(tmpdir(), "volley-docs-"));
  const url = async () => `http://127.0.0.1:${await freePort()}`;
  const peers = { a: await url(), b: await url(), c: await url() };
  const replicas: consensus.Replica<number, { add: number }, number>[] = [];
  const start = async (options: Pick<Options, "id"> & Partial<Options>, urls: Options["peers"] = peers) => {
    const local = { peers: urls, dir: join(root, options.id), secret: "docs", electionTimeoutMs: 200 };
    replicas.push(await consensus.startReplica({ stateMachine, ...options, ...local }));
    return replicas.at(-1)!;
  };
  try {
    await Promise.all([start({ id: "b" }), start({ id: "c" })]);
    if (text.includes("startReplica")) return await run({ startReplica: start });
    const replica = await start({ id: "a" });
    const joinerUrl = await url();
    await start({ id: "d", join: true }, { d: joinerUrl });
    const addMember = replica.addMember.bind(replica);
    return await run({ replica: Object.assign(replica, { addMember: (id: string) => addMember(id, joinerUrl) }) });
  } finally {
    await Promise.all(replicas.map((replica) => replica.close()));
    await rm(root, { recursive: true });
  }
}
