/**
 * Keeps new code in a state machine from splitting the replicas. Each request to a peer says what code its sender runs.
 * As with etcd's cluster version, the leader raises the group's version in the log once every member supports a higher one.
 */

import { createHash } from "node:crypto";
import { warnInProcess } from "@volley/engine/lib/process-warnings.js";
import type { ConsensusNode } from "../core/consensus-node.js";
import { allMembers, type NodeId } from "../core/membership.js";
import { encode } from "./codec.js";
import type { StateMachine, VersionEntry } from "./state-machine.js";

/** What is known of a replica's code: the version that it states, or else a hash of the source of its `apply`. */
export type Code = number | string;

const ADVICE =
  "Replicas with different rules reach different states. If the rules have changed, go back to the earlier code, and " +
  "upgrade with a version in the state machine. If they have not, stating a version ends this warning";

export function codeOf({ version, apply }: StateMachine<unknown, unknown, unknown>): Code {
  const source = Function.prototype.toString.call(apply).replace(/\s+/g, " ");
  return version ?? createHash("sha256").update(source).digest("hex").slice(0, 16);
}

export class CodeVersions {
  readonly own: Code;
  readonly #id: NodeId;
  readonly #node: ConsensusNode;
  readonly #peerToCode = new Map<NodeId, Code>();
  #proposed = { term: 0, version: 0 };

  constructor(id: NodeId, own: Code, node: ConsensusNode) {
    this.own = own;
    this.#id = id;
    this.#node = node;
  }

  /** The highest version that this replica supports, and all members from which it has heard. */
  get commonVersion(): number {
    return Math.min(
      versionOf(this.own),
      ...this.#codesOfMembers().flatMap((code) => (code === undefined ? [] : versionOf(code))),
    );
  }

  checkLog(writer: Code | undefined): void {
    if (differsInSource(writer, this.own)) this.#warn("the one that wrote its log");
  }

  learn(peer: NodeId, code: Code): void {
    if (this.#peerToCode.get(peer) === code) return;
    this.#peerToCode.set(peer, code);
    if (differsInSource(code, this.own)) this.#warn(`that of "${peer}"`);
  }

  /** On the leader, proposes the next version of the group if there is one. A new term can lose the entry, and repeats it. */
  raiseIfSupported(groupVersion: number): void {
    if (versionOf(this.own) <= groupVersion || this.#codesOfMembers().includes(undefined)) return;
    const { term } = this.#node.status;
    const version = this.commonVersion;
    if (version <= groupVersion || (term === this.#proposed.term && version <= this.#proposed.version)) return;
    if (this.#node.propose(encode({ raiseTo: version } satisfies VersionEntry))) this.#proposed = { term, version };
  }

  #codesOfMembers(): (Code | undefined)[] {
    return allMembers(this.#node.status.membership).map((id) =>
      id === this.#id ? this.own : this.#peerToCode.get(id),
    );
  }

  #warn(other: string): void {
    const problem = `the source of the apply function of replica "${this.#id}" differs from ${other}`;
    warnInProcess("REPLICA_CODE_DIFFERS", `${problem}. ${ADVICE}`);
  }
}

function versionOf(code: Code): number {
  return typeof code === "number" ? code : 0;
}

function differsInSource(one: Code | undefined, other: Code): boolean {
  return typeof one === "string" && typeof other === "string" && one !== other;
}
