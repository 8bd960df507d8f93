import { conditionError } from "@volley/engine/lib/warning-codes.js";
import type { Entry, Snapshot } from "../core/consensus-node.js";
import type { Client } from "./client.js";
import { codeOf } from "./code-versions.js";
import { decode, decodeUserValue } from "./codec.js";
import type { Settings } from "./settings.js";
import { hashState, type StateHash } from "./state-hash.js";
import { type Founding, type SessionCommand, SessionStateMachine, type VersionEntry } from "./state-machine.js";
import type { ReplicaEvent, Watchers } from "./watchers.js";

/** Large commands cause a snapshot before `snapshotEvery` does, because the log is kept in memory. */
const MAX_LOG_BYTES = 64 << 20;

/** Feeds committed entries to the state machine, and reports the outcomes to the client and the watchers. */
export class Applier {
  readonly #settings: Settings;
  readonly #machine: SessionStateMachine;
  readonly #client: Client;
  readonly #watchers: Watchers<ReplicaEvent<unknown, unknown>>;
  #lastHash: StateHash | undefined;
  #appliedIndex = 0;
  #lastSnapshot = { index: 0, bytes: 0 };
  #bytesSinceSnapshot = 0;

  constructor(
    settings: Settings,
    client: Client,
    watchers: Watchers<ReplicaEvent<unknown, unknown>>,
    stored: StateHash | undefined,
  ) {
    this.#lastHash = stored;
    this.#settings = settings;
    this.#machine = new SessionStateMachine(settings.stateMachine);
    this.#client = client;
    this.#watchers = watchers;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get state(): unknown {
    return this.#machine.state;
  }

  /** The group's version. It is undefined before the first entry. */
  get version(): number | undefined {
    return this.#machine.version;
  }

  founding(firstVersion: number): Founding {
    return this.#machine.founding(firstVersion);
  }

  /** Throws VERSION_MISMATCH at the first snapshot or entry of a later version than the state machine's. */
  apply(snapshot: Snapshot | undefined, committed: readonly Entry[]): void {
    if (snapshot !== undefined && snapshot.index > this.#appliedIndex) this.#restore(snapshot);
    for (const { index, data } of committed) {
      if (data !== undefined) this.#applyEntry(index, data);
      this.#appliedIndex = index;
      if (index === this.#lastHash?.index) this.#requireSameState(this.#lastHash);
    }
    this.#client.handleApplied(this.#appliedIndex);
  }

  /** Returns a snapshot of the state machine if the log has grown enough since the last one. */
  snapshotIfDue(): Snapshot | undefined {
    const isLong = this.#appliedIndex - this.#lastSnapshot.index >= this.#settings.snapshotEvery;
    const isLarge = this.#bytesSinceSnapshot > Math.max(MAX_LOG_BYTES, this.#lastSnapshot.bytes);
    if (!isLong && !isLarge) return undefined;
    const snapshot = { index: this.#appliedIndex, data: this.#machine.snapshot() };
    this.#recordSnapshot(snapshot);
    return snapshot;
  }

  /** The size of the last snapshot and of the commands since, which the state rarely exceeds. */
  get bytes(): number {
    return this.#lastSnapshot.bytes + this.#bytesSinceSnapshot;
  }

  /** Returns a hash of the state, unless the last one is of this entry or of a later one. */
  hashIfNewer(): StateHash | undefined {
    const index = this.#appliedIndex;
    if (index <= (this.#lastHash?.index ?? 0)) return undefined;
    this.#lastHash = { index, code: codeOf(this.#settings.stateMachine), hash: hashState(this.state) };
    return this.#lastHash;
  }

  #requireSameState({ index, code, hash }: StateHash): void {
    if (code === codeOf(this.#settings.stateMachine) || hash === hashState(this.state)) return;
    throw conditionError(
      "REPLICA_STATE_DIFFERS",
      `the code of replica "${this.#settings.id}" reaches another state after entry ${index} than the code that wrote its log. ` +
        "Its data is intact. Give the state machine a higher version, and keep the old rules for the commands of older " +
        "versions, which apply(state, command, version) can tell by its third argument",
    );
  }

  #applyEntry(index: number, data: Uint8Array): void {
    this.#bytesSinceSnapshot += data.length;
    const entry = decode<SessionCommand | VersionEntry>(data);
    if ("raiseTo" in entry) return this.#machine.raiseVersion(entry.raiseTo);
    const outcome = this.#machine.apply(entry);
    if (outcome === undefined) return;
    this.#client.handleOutcome(entry, outcome);
    this.#watchers.emit(() => ({
      type: "command",
      index,
      command: decodeUserValue(entry.command),
      ...("result" in outcome
        ? { result: decodeUserValue(outcome.result) }
        : { result: undefined, error: outcome.message }),
    }));
  }

  #restore(snapshot: Snapshot): void {
    this.#machine.restore(snapshot.data);
    this.#appliedIndex = snapshot.index;
    this.#recordSnapshot(snapshot);
    this.#client.handleRestoredSession(this.#machine.sessionOf(this.#settings.id));
    this.#watchers.emit(() => ({ type: "snapshot", index: snapshot.index }));
  }

  #recordSnapshot({ index, data }: Snapshot): void {
    this.#lastSnapshot = { index, bytes: data.length };
    this.#bytesSinceSnapshot = 0;
  }
}
