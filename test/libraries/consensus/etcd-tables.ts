/**
 * npm run stress consensus-tables -- <checkout of github.com/etcd-io/raft>
 *
 * Checks quorum arithmetic and membership changes against the data-driven tests of etcd's Raft library. The directory
 * can also be given as ETCD_RAFT_DIR. Each record in the tables is a command, a line "----", and the expected output.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  applyChanges,
  enterJoint,
  leaveJoint,
  type Membership,
  type MembershipChange,
  membershipOf,
} from "@volley/consensus/core/membership.js";
import { quorumValue, tally } from "@volley/consensus/core/quorum.js";
import { isVolleyError } from "@volley/consensus/errors.js";

interface TableRecord {
  readonly input: string;
  readonly output: string[];
}

/** What etcd and Volley answer, in the same notation. Undefined if the record is about a feature that only etcd has. */
type Comparison = { expected: string; actual: string } | undefined;

function readRecords(path: string): TableRecord[] {
  const text = readFileSync(path, "utf8").replace(/^#.*\n/gm, "");
  return [...text.matchAll(/((?:^.+\n)+?)----\n((?:.+\n?)*)/gm)].map(([, input, output]) => ({
    input: input!.trim(),
    output: output!.trim().split("\n"),
  }));
}

function compareQuorum({ input, output }: TableRecord): Comparison {
  const list = (name: string) => new RegExp(`\\b${name}=\\((.*?)\\)`).exec(input)?.[1]?.split(/, */) ?? [];
  const membership = { voters: list("cfg"), outgoing: list("cfgj") };
  // The values belong to the nodes in the order in which the two configurations first name them.
  const ids = [...new Set([...membership.voters, ...membership.outgoing])];
  const given = [...list("idx"), ...list("votes")].flatMap((value, at) =>
    value === "_" ? [] : [[ids[at]!, value] as const],
  );
  if (input.startsWith("vote")) {
    const actual = tally(membership, new Map(given.map(([id, vote]) => [id, vote === "y"])));
    return { expected: output.at(-1)!.replace("Vote", "").toLowerCase(), actual };
  }
  const indexes = new Map(given);
  const actual = quorumValue(membership, (id) => Number(indexes.get(id) ?? 0));
  return { expected: output.at(-1)!.replace(/.*∞/, "Infinity"), actual: String(actual) };
}

/** Returns a function that compares the records of one file, each of which starts from the result of the last. */
function membershipComparer(): (record: TableRecord) => Comparison {
  const targets = { v: "voter", l: "learner", r: "removed" } as const;
  let current = membershipOf([]);
  return ({ input, output }) => {
    // etcd can change one voter without a joint configuration, and rejects more. Volley has no such shortcut.
    if (output[0]!.startsWith("more than one voter changed")) return undefined;
    // etcd ignores node 0, and "u" changes nothing in the membership.
    const changes = [...input.matchAll(/\b([vlr])([1-9]\d*)/g)].map(
      ([, letter, id]): MembershipChange => ({ id: id!, to: targets[letter as keyof typeof targets] }),
    );
    const expected = output[0]!.startsWith("voters=") ? output[0]!.replace(" autoleave", "") : "rejected";
    try {
      if (input.startsWith("simple")) current = applyChanges(current, changes);
      else current = input.startsWith("enter-joint") ? enterJoint(current, changes) : leaveJoint(current);
      return { expected, actual: describe(current) };
    } catch (error) {
      if (!isVolleyError(error)) throw error;
      return { expected, actual: "rejected" };
    }
  };
}

function describe({ voters, outgoing, learners }: Membership): string {
  const part = (prefix: string, ids: readonly string[]) =>
    ids.length === 0 ? "" : `${prefix}(${ids.toSorted((a, b) => Number(a) - Number(b)).join(" ")})`;
  const settled = learners.filter((id) => !outgoing.includes(id));
  const demoted = learners.filter((id) => outgoing.includes(id));
  return (
    part("voters=", voters) + part("&&", outgoing) + part(" learners=", settled) + part(" learners_next=", demoted)
  );
}

const root = process.argv[2] ?? process.env.ETCD_RAFT_DIR;
if (root === undefined) throw new Error("pass a checkout of github.com/etcd-io/raft, or set ETCD_RAFT_DIR");

const counts = { agree: 0, differ: 0, notApplicable: 0 };
for (const area of ["quorum", "confchange"]) {
  const directory = [join(root, area, "testdata"), join(root, area)].find(existsSync);
  if (directory === undefined) throw new Error(`${root} has no directory ${area}`);
  for (const name of readdirSync(directory).filter((file) => file.endsWith(".txt"))) {
    const compare = area === "quorum" ? compareQuorum : membershipComparer();
    for (const record of readRecords(join(directory, name))) {
      const result = compare(record);
      const verdict = result === undefined ? "notApplicable" : result.actual === result.expected ? "agree" : "differ";
      counts[verdict]++;
      if (verdict === "differ") console.log(`${area}/${name}: ${record.input}`, result);
    }
  }
}
console.log(counts);
if (counts.differ > 0 || counts.agree === 0) process.exitCode = 1;
