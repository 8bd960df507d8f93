/** A replica whose new code reaches another state from its log does not start. */

import { expect, it } from "vitest";
import { type StateMachine, startReplica } from "volley/consensus";
import { freePort } from "../../kit/free-port.ts";
import { expectRefusal } from "../../kit/warnings.ts";
import { temporaryDirectories } from "../../streaming/kit.ts";

const newDirectory = temporaryDirectories();

it("refuses new rules for old commands, and continues under a new version", async () => {
  const options = {
    id: "a",
    peers: { a: `http://127.0.0.1:${await freePort()}` },
    dir: newDirectory(),
    secret: "secret",
    electionTimeoutMs: 100,
  };
  async function addTen(code: Omit<StateMachine<number, number, number>, "initial">) {
    const replica = await startReplica({ ...options, stateMachine: { initial: () => 0, ...code } });
    await replica.propose(10);
    const sum = await replica.read((state) => state);
    await replica.close();
    return sum;
  }
  await addTen({ apply: (sum, n) => ({ state: sum + n }) });
  for (const version of [undefined, 1])
    await expectRefusal(
      "REPLICA_STATE_DIFFERS",
      addTen({ version, apply: (sum, n) => ({ state: sum + 2 * n }) }),
      "a higher version",
    );
  expect(await addTen({ version: 1, apply: (sum, n, version) => ({ state: sum + (version < 1 ? n : 2 * n) }) })).toBe(
    30,
  );
});
