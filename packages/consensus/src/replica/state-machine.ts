/**
 * The user's state machine, wrapped in client sessions so that a command that is in the log twice is applied once
 * (Ongaro's dissertation, §6.3). The clients are the replicas themselves: each start of a replica opens a new session
 * that supersedes its previous one, so the table has one row per replica and needs no expiry.
 */

import { isPromise } from "node:util/types";
import { type ErrorCode, messageOf, volleyError } from "../errors.js";
import { decode, decodeUserValue, encode, encodeUserValue } from "./codec.js";

/** A deterministic state machine. States, commands and results must be values that `structuredClone` accepts. */
export interface StateMachine<State, Command, Result> {
  /**
   * The version of the rules in `apply`, a positive integer. Raise it whenever they change. The group's version rises once
   * every member runs the new code, as etcd's cluster version does. Without it, the version is 0.
   */
  readonly version?: number | undefined;
  /** Returns the state before the first command. */
  initial(): State;
  /**
   * Returns the next state and the command's result. It may mutate and return `state`. It must be synchronous and
   * depend only on its arguments, not on the time, random numbers or I/O. If it throws, the command's `propose`
   * rejects and the replicas continue; mutations made before the exception remain.
   *
   * `version` is the group's version at this command. Follow that version's rules, which are older than the code during an
   * upgrade, and when a restart applies the log again.
   */
  apply(state: State, command: Command, version: number): { readonly state: State; readonly result?: Result };
}

/** The data of a log entry that raises the group's version. */
export interface VersionEntry {
  readonly raiseTo: number;
}

/** The data of any other log entry. */
export interface SessionCommand {
  readonly replicaId: string;
  readonly incarnation: number;
  readonly sequence: number;
  /** The replica is no longer waiting for any command with a lower sequence number. */
  readonly firstPending: number;
  readonly command: Uint8Array;
  /** The version with which the group begins, if this turns out to be its first entry. The default is 0. */
  readonly firstVersion?: number;
  /** The state with which the group begins, if this turns out to be its first command. Later code may have another `initial`. */
  readonly firstState?: Uint8Array;
}

/** A result is serialized immediately, because it may refer to state that later commands mutate. */
export type Outcome =
  { readonly result: Uint8Array } | { readonly code: ErrorCode; readonly message: string; readonly cause?: unknown };

export interface Session {
  readonly incarnation: number;
  firstPending: number;
  /** By sequence number, the outcomes of the applied commands from `firstPending` on. */
  readonly outcomes: Map<number, Outcome>;
}

/** Every command that is proposed before the first is applied carries the initial state. A larger one is left to the code. */
const FIRST_STATE_BYTES_MAX = 64 << 10;

/** What the first command of a group records. */
export type Founding = Pick<SessionCommand, "firstVersion" | "firstState">;

export class SessionStateMachine {
  readonly #initial: Pick<Founding, "firstState">;
  readonly #machine: StateMachine<unknown, unknown, unknown>;
  #state: unknown;
  #sessions = new Map<string, Session>();
  #version: number | undefined;

  /** Throws USER_FUNCTION_FAILED if `initial` throws or returns a state that cannot be serialized. */
  constructor(machine: StateMachine<unknown, unknown, unknown>) {
    this.#machine = machine;
    try {
      // The copy keeps replicas in one process apart if `initial` returns a shared object.
      const firstState = encodeUserValue(machine.initial());
      this.#state = decodeUserValue(firstState);
      this.#initial = firstState.length <= FIRST_STATE_BYTES_MAX ? { firstState } : {};
    } catch (error) {
      throw volleyError("USER_FUNCTION_FAILED", `stateMachine.initial failed: ${messageOf(error)}`, error);
    }
  }

  get state(): unknown {
    return this.#state;
  }

  /** The group's version. It is undefined before the first entry. */
  get version(): number | undefined {
    return this.#version;
  }

  /** Returns what a command must carry because it may be the group's first. `firstVersion` is the one to begin with. */
  founding(firstVersion: number): Founding {
    return this.#sessions.size === 0 ? { firstVersion, ...this.#initial } : {};
  }

  /** Throws VERSION_MISMATCH, and changes nothing, if the code is older than the version. */
  raiseVersion(version: number): void {
    const own = this.#machine.version ?? 0;
    if (version > own) {
      const problem = `the group has the state machine version ${version}, but this replica has the version ${own}`;
      const advice = `Start it with the code of version ${version} or later. Its data is intact`;
      throw volleyError("VERSION_MISMATCH", `${problem}. ${advice}`);
    }
    this.#version = Math.max(this.#version ?? 0, version);
  }

  sessionOf(replicaId: string): Session | undefined {
    return this.#sessions.get(replicaId);
  }

  /** Applies a command. Returns undefined for a duplicate, and for a command that its proposer has abandoned. */
  apply({
    replicaId,
    incarnation,
    sequence,
    firstPending,
    command,
    firstVersion = 0,
    firstState,
  }: SessionCommand): Outcome | undefined {
    if (this.#version === undefined) this.raiseVersion(firstVersion);
    if (this.#sessions.size === 0 && firstState !== undefined) this.#state = decodeUserValue(firstState);
    let session = this.#sessions.get(replicaId);
    if (session === undefined || session.incarnation < incarnation) {
      session = { incarnation, firstPending, outcomes: new Map() };
      this.#sessions.set(replicaId, session);
    }
    if (incarnation < session.incarnation) return undefined;
    if (sequence < session.firstPending || session.outcomes.has(sequence)) return undefined;
    while (session.firstPending < firstPending) session.outcomes.delete(session.firstPending++);
    const outcome = this.#run(decodeUserValue(command));
    // The thrown value may not be serializable, so the session does not keep it.
    session.outcomes.set(sequence, "result" in outcome ? outcome : { code: outcome.code, message: outcome.message });
    return outcome;
  }

  /** Throws USER_FUNCTION_FAILED if the state cannot be serialized. */
  snapshot(): Uint8Array {
    try {
      return encode([encodeUserValue(this.#state), this.#sessions, this.#version]);
    } catch (error) {
      const message = `the state must be a value that structuredClone accepts: ${messageOf(error)}`;
      throw volleyError("USER_FUNCTION_FAILED", message, error);
    }
  }

  restore(snapshot: Uint8Array): void {
    const [state, sessions, version] = decode<[Uint8Array, Map<string, Session>, number | undefined]>(snapshot);
    if (version !== undefined || sessions.size > 0) this.raiseVersion(version ?? 0);
    this.#state = decodeUserValue(state);
    this.#sessions = sessions;
  }

  #run(command: unknown): Outcome {
    try {
      const next = this.#machine.apply(this.#state, command, this.#version ?? 0);
      if (isPromise(next)) {
        // The outcome reports the mistake. An unhandled rejection would also end every replica's process.
        next.catch(() => {});
        return { code: "PROMISE_IN_SYNC_FUNCTION", message: "stateMachine.apply must not be asynchronous" };
      }
      if (!("state" in Object(next))) {
        return { code: "USER_FUNCTION_FAILED", message: "stateMachine.apply must return { state, result }" };
      }
      this.#state = next.state;
      return serializeResult(next.result);
    } catch (cause) {
      return { code: "USER_FUNCTION_FAILED", message: `stateMachine.apply threw: ${messageOf(cause)}`, cause };
    }
  }
}

function serializeResult(result: unknown): Outcome {
  try {
    return { result: encodeUserValue(result) };
  } catch (cause) {
    const message = `the command was applied, but structuredClone does not accept its result: ${messageOf(cause)}`;
    return { code: "USER_FUNCTION_FAILED", message, cause };
  }
}
