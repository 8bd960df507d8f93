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

/** What is known of a replica's code: its version and a hash of the source of `apply`, as in `2:9f86d081884c7d65`. */
export type Code = string;

const ADVICE =
  "Replicas with different rules reach different states. If the rules have changed, go back to the earlier code, and " +
  "upgrade with a higher version in the state machine. If they have not, raising the version ends this warning too";

export function codeOf({ version = 0, apply }: StateMachine<unknown, unknown, unknown>): Code {
  const source = Function.prototype.toString.call(apply).replace(/\s+/g, " ");
  return `${version}:${createHash("sha256").update(source).digest("hex").slice(0, 16)}`;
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

  /** A replica that is added again may have been given other code. */
  forget(peer: NodeId): void {
    this.#peerToCode.delete(peer);
  }

  /** Says why a peer could not apply the group's entries, if that is known. */
  problemOf(peer: NodeId, groupVersion: number): string | undefined {
    const code = this.#peerToCode.get(peer);
    const needed = Math.max(groupVersion, this.#proposed.version);
    if (code === undefined || versionOf(code) >= needed) return undefined;
    return `"${peer}" has the state machine version ${versionOf(code)}, but the group has the version ${needed}. Start it with the code of that version or later, and add it again`;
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
    const problem = `the source of the apply function of replica "${this.#id}" differs from ${other}, which has the same version`;
    warnInProcess("REPLICA_CODE_DIFFERS", `${problem}. ${ADVICE}`);
  }
}

function versionOf(code: Code): number {
  return Number(/^(\d+):/.exec(code)?.[1] ?? 0);
}

function differsInSource(one: Code | undefined, other: Code): boolean {
  return one !== undefined && one !== other && versionOf(one) === versionOf(other);
}
