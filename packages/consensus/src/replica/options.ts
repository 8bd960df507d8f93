import type { StateMachine } from "./state-machine.js";
import type { ReplicaTls } from "./transport/security.js";

/** The options of `startReplica`. */
export interface ReplicaOptions<State, Command, Result> {
  /** This replica's name, which must be a key of `peers`. */
  readonly id: string;
  /**
   * The URL of each replica, such as `http://127.0.0.1:7101`. A replica listens on its own entry. The keys are the
   * first members of the cluster and must be the same on all of them. With Raft, the log records later changes.
   */
  readonly peers: Readonly<Record<string, string>>;
  /** The directory for this replica's log and snapshots. It is created if necessary. */
  readonly dir: string;
  /** The secret that all replicas share. It is required; the type allows passing an environment variable directly. */
  readonly secret: string | undefined;
  /** The state machine to replicate, which must be the same on all replicas, unless it states a `version`. */
  readonly stateMachine: StateMachine<State, Command, Result>;
  /** The consensus protocol. Default: `"raft"`. */
  readonly protocol?: "raft" | "paxos" | undefined;
  /** Raft only: wait to be added to an existing cluster with `addMember` instead of forming one. Default: false. */
  readonly join?: boolean | undefined;
  /** The number of applied commands after which a snapshot replaces the log. Default: 10,000. */
  readonly snapshotEvery?: number | undefined;
  /** The default for the `timeoutMs` of requests. Default: 30,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * A follower starts an election if it has not heard from the leader for between one and two times this many
   * milliseconds. It should be several times a network round trip plus a disk sync. Default: 500.
   */
  readonly electionTimeoutMs?: number | undefined;
  /**
   * Mutual TLS between replicas, whose URLs then start with `https:`. Required for addresses other than loopback. It
   * takes certificates, or a pre-shared key `psk` of 32 bytes in hexadecimal.
   */
  readonly tls?: ReplicaTls | { readonly psk: string } | undefined;
  /**
   * With false, the replica opens no port. Your own server at its URL passes the requests whose path starts with
   * `/consensus/` to `Replica.handleRequest`, and is responsible for its side of TLS. Default: true.
   */
  readonly listen?: boolean | undefined;
  /** Allows addresses other than loopback without TLS. Anyone on the network can then read the secret. Default: false. */
  readonly insecure?: boolean | undefined;
}

/** The options of a request that needs a quorum. */
export interface RequestOptions {
  /** Aborting it rejects the request with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
  /** The milliseconds after which the request rejects with NO_QUORUM, or `Infinity`. Default: the replica's option. */
  readonly timeoutMs?: number | undefined;
}

/** The options of `Replica.read`. */
export interface ReadOptions extends RequestOptions {
  /** Reads the local state immediately. It may lack commands that have already completed. Default: false. */
  readonly stale?: boolean | undefined;
}
