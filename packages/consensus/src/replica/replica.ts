import type { IncomingMessage, ServerResponse } from "node:http";
import { rejectSurplusArguments } from "@volley/engine/lib/arguments/argument-count.js";
import type { Role } from "../core/consensus-node.js";
import { allMembers } from "../core/membership.js";
import { messageOf, volleyError } from "../errors.js";
import { encodeUserValue } from "./codec.js";
import { Host } from "./host.js";
import type { ReadOptions, ReplicaOptions, RequestOptions } from "./options.js";
import { checkReadOptions, checkRequestOptions, settingsOf } from "./settings.js";
import type { DesiredState } from "./transport/messages.js";
import { urlProblem } from "./transport/security.js";
import type { ReplicaEvent } from "./watchers.js";

/** A command delays the heartbeats behind it while it is written and sent, so large ones would cause elections. */
const MAX_COMMAND_BYTES = 16 << 20;

/** A replica's current view of the cluster. */
export interface ReplicaStatus {
  /** This replica's id. */
  readonly id: string;
  /** A replica that does not vote, because it is joining or has been removed, is a learner. */
  readonly role: Role;
  /** The leader's id, or undefined if none is known. */
  readonly leader: string | undefined;
  /** Raft's term, or the round of the highest Paxos proposal id that this replica has promised. */
  readonly term: number;
  /** The last log index that this replica knows to be committed. The log also contains the protocol's own entries. */
  readonly commitIndex: number;
  /** The last log index that this replica has applied. */
  readonly appliedIndex: number;
  /** The group's version of the state machine at `appliedIndex`, which `apply` receives. It is 0 until one is recorded. */
  readonly version: number;
  /** The sorted ids of all members, including learners. */
  readonly members: readonly string[];
}

/** One running member of a replicated state machine. */
export interface Replica<State, Command, Result> {
  /** The replica's current view of the cluster. */
  readonly status: ReplicaStatus;

  /**
   * Resolves when the replica has been closed. Rejects if the replica stops by itself, for example with STORAGE_FAILED
   * on a full disk, with VERSION_MISMATCH if its state machine is older than the group's, or with DATA_DIR_MISMATCH
   * if its peers know it with another data directory. All later requests
   * then reject with the same error.
   */
  readonly closed: Promise<void>;

  /**
   * Replicates a command, and resolves with its result once it is committed and has been applied on this replica. A
   * follower forwards the command to the leader. The command is retried across leader changes and is applied at most
   * once. Concurrent commands may be applied in any order.
   *
   * Rejects with NO_QUORUM after the timeout, with CANCELLED if the signal aborts, and with REPLICA_CLOSED; in these
   * cases the command may still take effect. Rejects with USER_FUNCTION_FAILED if `apply` throws, and with
   * INVALID_ARGUMENT if the command cannot be cloned or is larger than 16 MiB.
   *
   * @example
   * const total = await replica.propose({ add: 3 });
   */
  propose(command: Command, options?: RequestOptions): Promise<Result>;

  /**
   * Calls `query` with the state and resolves with a structured clone of its return value. The read is linearizable:
   * it sees every command that had completed on any replica when it began (Ongaro's dissertation, §6.4). `query` must
   * be synchronous and must not modify the state. Rejects with NO_QUORUM, CANCELLED or REPLICA_CLOSED like `propose`,
   * and with whatever `query` throws.
   *
   * @example
   * const total = await replica.read((state) => state);
   */
  read<T>(query: (state: State) => T, options?: ReadOptions): Promise<T>;

  /**
   * Reports the commands that this replica applies, and the leader changes that it sees, from this call on. The
   * iteration ends when the replica is closed. It throws CANCELLED if the signal aborts, and WATCH_OVERFLOW if the
   * consumer falls 100,000 events behind.
   *
   * @example
   * const events = replica.watch();
   * await replica.propose({ add: 3 });
   * for await (const event of events) if (event.type === "command") break;
   */
  watch(options?: Pick<RequestOptions, "signal">): AsyncIterableIterator<ReplicaEvent<Command, Result>>;

  /**
   * Raft only. Adds a replica that was started with `join: true`. It is a learner until it has caught up, and the
   * promise resolves once it is a voter (Ongaro's dissertation, chapter 4). After a timeout it may remain a learner;
   * call `addMember` again or `removeMember`. Rejects with INVALID_ARGUMENT if another member has the id or the URL,
   * or if the replica's state machine is older than the group's.
   *
   * @example
   * await replica.addMember("d", "http://127.0.0.1:7104");
   */
  addMember(id: string, url: string, options?: RequestOptions): Promise<void>;

  /**
   * Raft only. Removes a member, which may be the leader or this replica. Close the removed replica afterwards.
   * Rejects with INVALID_ARGUMENT if the id is not a member or is the last voter.
   *
   * @example
   * await replica.removeMember("c");
   */
  removeMember(id: string, options?: RequestOptions): Promise<void>;

  /**
   * Raft only. Makes another voter the leader without waiting for an election timeout (Ongaro's dissertation, §3.10).
   * Rejects with INVALID_ARGUMENT if the id is not a voter.
   *
   * @example
   * await replica.transferLeadership("b");
   */
  transferLeadership(id: string, options?: RequestOptions): Promise<void>;

  /**
   * Serves a request from another replica that your own server has received; see the option `listen`. The replica
   * checks the secret itself. The arguments are an `IncomingMessage` and a `ServerResponse` of `node:http`, typed loosely
   * so that this package's declarations do not need `@types/node`.
   */
  handleRequest(request: { readonly httpVersion: string }, response: { statusCode: number }): void;

  /**
   * Stops the replica and releases its port and directory. Pending requests reject with REPLICA_CLOSED. The replica
   * remains a member and can be started again. It is safe to call this more than once.
   *
   * @example
   * await replica.close();
   */
  close(): Promise<void>;

  /** Closes the replica at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts one replica of a state machine that is replicated with Raft or Multi-Paxos. The cluster works while a
 * majority of its members are running and connected, and an acknowledged command survives the crash of all of them.
 *
 * Resolves once the replica has recovered its log and is listening; it does not wait for a leader. Rejects with
 * INVALID_OPTION, LISTEN_FAILED, DATA_DIR_IN_USE, DATA_DIR_MISMATCH, LOG_DAMAGED, STORAGE_FAILED or VERSION_MISMATCH.
 *
 * @example
 * const replica = await startReplica({
 *   id: "a",
 *   peers: { a: "http://127.0.0.1:7101", b: "http://127.0.0.1:7102", c: "http://127.0.0.1:7103" },
 *   dir: "state/a",
 *   secret: process.env.CLUSTER_SECRET,
 *   stateMachine: {
 *     initial: () => 0,
 *     apply: (total, command: { add: number }) => ({ state: total + command.add, result: total + command.add }),
 *   },
 * });
 * await replica.propose({ add: 3 }); // 3
 * await replica.close();
 */
export async function startReplica<State, Command, Result = undefined>(
  options: ReplicaOptions<State, Command, Result>,
): Promise<Replica<State, Command, Result>> {
  return new HostedReplica(await Host.start(settingsOf(options)));
}

/** Checks the caller's arguments and passes the requests to the host. */
class HostedReplica<State, Command, Result> implements Replica<State, Command, Result> {
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
  }

  get status(): ReplicaStatus {
    const { settings, node, applier } = this.#host;
    const { membership, ...status } = node.status;
    const { appliedIndex, version = 0 } = applier;
    return { id: settings.id, ...status, appliedIndex, version, members: allMembers(membership) };
  }

  get closed(): Promise<void> {
    return this.#host.stopped.then((failure) => failure && Promise.reject(failure));
  }

  async propose(command: Command, options: RequestOptions = {}): Promise<Result> {
    const bytes = encodeCommand(command);
    return (await this.#request(() => this.#host.propose(bytes, checkRequestOptions(options)))) as Result;
  }

  async read<T>(query: (state: State) => T, options: ReadOptions = {}): Promise<T> {
    if (typeof query !== "function") throw volleyError("INVALID_ARGUMENT", "read needs a function of the state");
    if (checkReadOptions(options).stale) this.#host.checkRunning();
    else await this.#request(() => this.#host.client.catchUp("the read", options));
    const value = query(this.#host.applier.state as State);
    try {
      // The value may be part of the state, which later commands mutate.
      return structuredClone(value);
    } catch (error) {
      const message = `the function passed to read must return a value that structuredClone accepts: ${messageOf(error)}`;
      throw volleyError("INVALID_ARGUMENT", message, error);
    }
  }

  watch(options: Pick<RequestOptions, "signal"> = {}): AsyncIterableIterator<ReplicaEvent<Command, Result>> {
    this.#host.checkRunning();
    const events = this.#host.watchers.add(checkRequestOptions(options).signal);
    return events as AsyncIterableIterator<ReplicaEvent<Command, Result>>;
  }

  async addMember(id: string, url: string, options: RequestOptions = {}): Promise<void> {
    const problem = urlProblem(url, this.#host.settings.security);
    if (problem !== undefined) throw volleyError("INVALID_ARGUMENT", `addMember cannot use the URL: ${problem}`);
    await this.#reconfigure("addMember", { type: "add", id, url: new URL(url).origin }, options);
  }

  removeMember(id: string, options: RequestOptions = {}): Promise<void> {
    return this.#reconfigure("removeMember", { type: "remove", id }, options);
  }

  transferLeadership(id: string, options: RequestOptions = {}): Promise<void> {
    return this.#reconfigure("transferLeadership", { type: "transfer", id }, options);
  }

  handleRequest(request: IncomingMessage, response: ServerResponse): void {
    this.#host.handleRequest(request, response);
  }

  async close(): Promise<void> {
    this.#host.stop();
    await this.#host.stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #request<T>(start: () => Promise<T>): Promise<T> {
    this.#host.checkRunning();
    this.#host.wake();
    return start();
  }

  async #reconfigure(method: string, desiredState: DesiredState, options: RequestOptions): Promise<void> {
    const { settings, client } = this.#host;
    if (settings.protocol !== "raft") {
      throw volleyError("INVALID_ARGUMENT", `${method} needs protocol "raft"; a Paxos cluster has fixed members`);
    }
    if (typeof desiredState.id !== "string" || desiredState.id === "") {
      throw volleyError("INVALID_ARGUMENT", `${method} needs the id of a replica`);
    }
    const { signal, timeoutMs = settings.timeoutMs } = checkRequestOptions(options);
    const startedAt = performance.now();
    // The leader cannot tell a misspelled id from a repeated request for a completed removal, so it is checked here.
    await this.#request(() => client.catchUp(method, options));
    const { members } = this.status;
    if (desiredState.type !== "add" && !members.includes(desiredState.id)) {
      throw volleyError(
        "INVALID_ARGUMENT",
        `"${desiredState.id}" is not a member; the members are ${members.join(", ")}`,
      );
    }
    const remainingMs = Math.max(1, Math.round(timeoutMs - (performance.now() - startedAt)));
    await this.#request(() => client.reconcile(method, desiredState, { signal, timeoutMs: remainingMs }));
  }
}

function encodeCommand(command: unknown): Uint8Array {
  let bytes: Uint8Array;
  try {
    bytes = encodeUserValue(command);
  } catch (error) {
    const message = `a command must be a value that structuredClone accepts: ${messageOf(error)}`;
    throw volleyError("INVALID_ARGUMENT", message, error);
  }
  if (bytes.length <= MAX_COMMAND_BYTES) return bytes;
  const advice = "store large data elsewhere and replicate a reference to it";
  throw volleyError("INVALID_ARGUMENT", `the command has ${bytes.length} bytes, more than 16 MiB; ${advice}`);
}

rejectSurplusArguments(HostedReplica);
