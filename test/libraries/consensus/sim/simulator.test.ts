import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { build } from "esbuild";
import { describe, expect, it } from "vitest";
import { howToRepeat } from "../../../kit/seeds.ts";
import type { Protocol } from "./cluster.js";
import type { simulate } from "./simulate.js";

interface Mutation {
  /** Relative to the package's `core` directory. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** Bundles the simulator with one edit to the protocols' source, so that they need no switches for planted bugs. */
async function loadSimulator(mutation?: Mutation): Promise<typeof simulate> {
  const mutate = ({ path }: { path: string }) => {
    if (mutation === undefined || !path.endsWith(join("core", mutation.file))) return undefined;
    const parts = readFileSync(path, "utf8").split(mutation.from);
    if (parts.length !== 2) throw new Error(`${mutation.file} must contain "${mutation.from}" exactly once`);
    return { contents: parts.join(mutation.to), loader: "ts" as const };
  };
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, "simulate.ts")],
    bundle: true,
    write: false,
    platform: "node",
    define: { "import.meta.url": JSON.stringify(import.meta.url) },
    conditions: ["volley-source"],
    plugins: [{ name: "mutate", setup: ({ onLoad }) => onLoad({ filter: /consensus.src/ }, mutate) }],
  });
  const module = { exports: {} as { simulate: typeof simulate } };
  new Function("module", "require", outputFiles[0]!.text)(module, createRequire(import.meta.url));
  return module.exports.simulate;
}

it.each(["raft", "paxos"] as const)("%s keeps its invariants and recovers in 50 runs", async (protocol) => {
  const run = await loadSimulator();
  const summaries = Array.from({ length: 50 }, (_, seed) => {
    try {
      return run(protocol, seed);
    } catch (cause) {
      throw new Error(howToRepeat(seed, `npm run stress consensus-sim -- --protocol=${protocol}`), {
        cause,
      });
    }
  });
  const total = (name: keyof ReturnType<typeof simulate>) => summaries.reduce((sum, summary) => sum + summary[name], 0);
  expect(Math.min(total("commands"), total("reads"))).toBeGreaterThan(1000);
  expect(total("terms")).toBeGreaterThan(250);
  expect(total("snapshotsSent")).toBeGreaterThan(10);
  if (protocol === "raft") expect(total("jointConfigurations")).toBeGreaterThan(10);
});

interface PlantedBug extends Mutation {
  readonly protocol: Protocol;
  readonly bug: string;
  readonly breaks: RegExp;
  /** Where the search for a failing seed starts. It only saves time. */
  readonly firstSeed?: number;
}

const READ_WITHOUT_QUORUM = {
  bug: "a read without a quorum check",
  file: "heartbeats.ts",
  from: "read.round <= confirmedRound",
  to: "true",
  breaks: /linearizable reads/,
};

const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    protocol: "raft",
    bug: "a vote that is not synced before it is sent",
    file: "raft/raft-node.ts",
    from: "this.#setTerm(this.#term, from);",
    to: "this.#votedFor = from;",
    breaks: /one vote per term/,
    firstSeed: 18,
  },
  {
    protocol: "raft",
    bug: "committing an earlier term's entry by counting replicas",
    file: "raft/raft-leader.ts",
    from: "this.#log.termAt(index) !== this.#node.term",
    to: "false",
    breaks: /leader completeness/,
    firstSeed: 13,
  },
  {
    protocol: "raft",
    bug: "electing a candidate with an outdated log",
    file: "raft/raft-log.ts",
    from: "lastIndex >= this.lastIndex",
    to: "true",
    breaks: /leader completeness/,
    firstSeed: 6,
  },
  {
    protocol: "raft",
    bug: "appending without comparing the previous entry's term",
    file: "raft/raft-node.ts",
    from: "!this.#log.matches(prevLogIndex, prevLogTerm)",
    to: "prevLogIndex > this.#log.lastIndex",
    breaks: /log matching|state machine safety/,
  },
  {
    protocol: "raft",
    bug: "a joint configuration that ignores the old voters",
    file: "quorum.ts",
    from: "majorityValue(outgoing, valueOf)",
    to: "Infinity",
    breaks: /one leader per term|leader completeness|state machine safety|linearizable reads/,
    firstSeed: 398,
  },
  {
    protocol: "raft",
    bug: "a read before the leader has committed in its term",
    file: "raft/raft-leader.ts",
    from: "if (!this.#hasCommittedInTerm) return;",
    to: "",
    breaks: /linearizable reads/,
    firstSeed: 9,
  },
  { protocol: "raft", ...READ_WITHOUT_QUORUM, firstSeed: 28 },
  { protocol: "paxos", ...READ_WITHOUT_QUORUM, firstSeed: 8 },
  {
    protocol: "paxos",
    bug: "a proposer that ignores accepted values",
    file: "paxos/proposer.ts",
    from: "this.#highestAccepted = accepted;",
    to: ";",
    breaks: /one chosen value per slot/,
  },
  {
    protocol: "paxos",
    bug: "a promise that is not synced",
    file: "paxos/multi-paxos-node.ts",
    from: 'this.#output.store({ type: "promise", id });',
    to: "",
    breaks: /one value per proposal|one chosen value per slot/,
    firstSeed: 14,
  },
  {
    protocol: "paxos",
    bug: "learning a value that was accepted from another leader",
    file: "paxos/paxos-log.ts",
    from: "compareIds(this.#undecided.get(this.chosenIndex + 1)?.id, id) === 0",
    to: "this.#undecided.has(this.chosenIndex + 1)",
    breaks: /state machine safety/,
  },
];

describe("the simulator catches", () => {
  for (const { protocol, bug, breaks, firstSeed = 0, ...mutation } of PLANTED_BUGS) {
    it(`${protocol}: ${bug}`, async () => {
      const run = await loadSimulator(mutation);
      let caught = "nothing";
      for (let seed = firstSeed; seed < firstSeed + 2000 && !breaks.test(caught); seed++) {
        try {
          run(protocol, seed);
        } catch (error) {
          caught = String(error);
        }
      }
      expect(caught).toMatch(breaks);
    });
  }
});
