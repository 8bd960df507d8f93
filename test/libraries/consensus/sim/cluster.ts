/** A cluster of pure consensus nodes on a simulated network and simulated disks. Every choice comes from one seed. */

import type {
  Addressed,
  ConsensusNode,
  Entry,
  NodeStatus,
  Ready,
  Snapshot,
  Stored,
  Tuning,
} from "@volley/consensus/core/consensus-node.js";
import { membershipOf } from "@volley/consensus/core/membership.js";
import { MultiPaxosNode } from "@volley/consensus/core/paxos/multi-paxos-node.js";
import { RaftNode } from "@volley/consensus/core/raft/raft-node.js";
import { check, PaxosInvariants, type ProtocolInvariants, RaftInvariants, toBytes, toNumber } from "./invariants.js";

export type Protocol = "raft" | "paxos";

/** Time advances in steps, several per tick, so that messages and disk writes interleave within a tick. */
export const STEPS_PER_TICK = 4;

export interface ClusterOptions {
  readonly protocol: Protocol;
  readonly voters: readonly string[];
  /** Raft nodes that start outside the cluster. */
  readonly spares?: readonly string[];
  readonly random: () => number;
  readonly tuning?: Partial<Tuning>;
  readonly snapshotEvery?: number;
}

/** How the network and the disks behave. Delays are in steps. */
export interface Conditions {
  readonly lossRate: number;
  readonly duplicationRate: number;
  /** The share of messages that are delayed for many election timeouts. */
  readonly stragglerRate: number;
  readonly maxDelay: number;
  readonly maxSyncDelay: number;
}

export const CALM: Conditions = { lossRate: 0, duplicationRate: 0, stragglerRate: 0, maxDelay: 1, maxSyncDelay: 1 };

/** A machine. Only `disk` survives a crash. */
export interface Host {
  readonly id: string;
  disk: { snapshot: Snapshot | undefined; records: unknown[] };
  node: ConsensusNode | undefined;
  /** The batch whose records are being synced. */
  syncing: { ready: Ready<Addressed, unknown, Snapshot>; status: NodeStatus; doneAt: number } | undefined;
  /** Until this step, the process is suspended and its clock does not advance. */
  pausedUntil: number;
  appliedIndex: number;
  /** The state machine: a hash of all applied commands. */
  state: number;
}

export class Cluster {
  readonly hosts: readonly Host[];
  conditions = CALM;
  /** Directed links that drop all messages, as "from>to". */
  readonly cutLinks = new Set<string>();
  /** The command at each index, and the state after it, as first applied anywhere. */
  readonly history = [{ command: 0, state: 0 }];
  readonly confirmedReads = new Set<string>();
  /** Called for each message that a node sends. */
  onSend: (message: Addressed) => void = () => {};
  readonly #options: ClusterOptions;
  readonly #invariants: ProtocolInvariants;
  readonly #messagesByArrival = new Map<number, Addressed[]>();
  /** For each read, the highest index applied anywhere when it began. */
  readonly #readFloors = new Map<string, number>();
  #now = 0;
  #lastCommand = 0;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.#invariants = options.protocol === "raft" ? new RaftInvariants() : new PaxosInvariants(options.voters.length);
    this.hosts = [...options.voters, ...(options.spares ?? [])].map((id) => {
      const disk = { snapshot: undefined, records: [] };
      return { id, disk, node: undefined, syncing: undefined, pausedUntil: 0, appliedIndex: 0, state: 0 };
    });
    for (const host of this.hosts) this.restart(host);
  }

  /** The running nodes that believe that they lead, highest term first. */
  get leaders(): Host[] {
    const leaders = this.hosts.filter((host) => host.node?.status.role === "leader");
    return leaders.sort((a, b) => b.node!.status.term - a.node!.status.term);
  }

  step(): void {
    this.#now++;
    const arrivals = this.#messagesByArrival.get(this.#now) ?? [];
    this.#messagesByArrival.delete(this.#now);
    for (const message of arrivals) this.#deliver(message);
    for (const [position, host] of this.hosts.entries()) {
      if (host.node === undefined || host.pausedUntil > this.#now) continue;
      if ((this.#now + position) % STEPS_PER_TICK === 0) host.node.tick();
      this.#drive(host, host.node);
    }
  }

  /** Runs for a number of ticks or until the condition holds. Returns whether it holds. */
  run(ticks: number, until: () => boolean = () => false): boolean {
    for (let steps = ticks * STEPS_PER_TICK; steps > 0 && !until(); steps--) this.step();
    return until();
  }

  /** Proposes a new, unique command. Returns the command if the node took it. */
  propose(host: Host): number | undefined {
    return host.node?.propose(toBytes(++this.#lastCommand)) ? this.#lastCommand : undefined;
  }

  /** Starts a read and returns its id. */
  read(host: Host): string {
    const id = `read ${this.#readFloors.size} on ${host.id}`;
    this.#readFloors.set(id, this.history.length - 1);
    host.node?.requestRead(id);
    return id;
  }

  /** Kills the process. Of an unsynced append, any prefix may survive; a checkpoint is atomic. */
  crash(host: Host): void {
    const write = host.syncing?.ready;
    if (write?.snapshot !== undefined) {
      if (this.#options.random() < 0.5) this.#persist(host, write);
    } else if (write !== undefined) {
      this.#persist(host, { snapshot: undefined, records: write.records.slice(0, this.#upTo(write.records.length)) });
    }
    host.node = undefined;
    host.syncing = undefined;
  }

  restart(host: Host): void {
    const { protocol, voters, random, tuning } = this.#options;
    const membership = membershipOf(voters.includes(host.id) ? voters : []);
    const options = { id: host.id, membership, random, tuning, stored: host.disk as unknown as Stored<never, never> };
    host.node = protocol === "raft" ? new RaftNode(options) : new MultiPaxosNode(options);
    host.pausedUntil = 0;
    this.#restore(host, host.disk.snapshot ?? { index: 0, data: toBytes(0) });
  }

  pause(host: Host, ticks: number): void {
    host.pausedUntil = this.#now + ticks * STEPS_PER_TICK;
  }

  /** Cuts all links between the given hosts and the others, in both directions. */
  isolate(...side: Host[]): void {
    for (const { id } of side) {
      for (const other of this.hosts.filter((host) => !side.includes(host))) {
        this.cutLinks.add(`${id}>${other.id}`).add(`${other.id}>${id}`);
      }
    }
  }

  /** The host's side of the `Ready` contract: persist, send, apply, advance. */
  #drive(host: Host, node: ConsensusNode): void {
    if (host.syncing === undefined) {
      const ready = node.ready();
      if (ready === undefined) return;
      const delay = ready.records.length === 0 ? 0 : this.#upTo(this.conditions.maxSyncDelay);
      host.syncing = { ready, status: node.status, doneAt: this.#now + delay };
    }
    const { ready, status, doneAt } = host.syncing;
    if (doneAt > this.#now) return;
    host.syncing = undefined;
    this.#persist(host, ready);
    this.#invariants.released(host.id, status, ready.messages);
    for (const message of ready.messages) this.#send(message);
    if (ready.snapshot !== undefined && ready.snapshot.index > host.appliedIndex) this.#restore(host, ready.snapshot);
    for (const entry of ready.committed) this.#apply(host, status, entry);
    for (const { id, index } of ready.reads) {
      const floor = this.#readFloors.get(id)!;
      check(index >= floor, "linearizable reads", () => `${id} may run at index ${index}, but ${floor} was applied`);
      this.confirmedReads.add(id);
    }
    node.advance();
    if (host.appliedIndex - (host.disk.snapshot?.index ?? 0) >= (this.#options.snapshotEvery ?? Infinity)) {
      node.compact(host.appliedIndex, toBytes(host.state));
    }
  }

  #persist(host: Host, write: Stored<unknown, Snapshot>): void {
    if (write.snapshot !== undefined) host.disk = { snapshot: write.snapshot, records: [] };
    host.disk.records.push(...write.records);
    this.#invariants.stored(host.id, write);
  }

  #restore(host: Host, { index, data }: Snapshot): void {
    host.appliedIndex = index;
    host.state = toNumber(data);
    const isRight = this.history[index]?.state === host.state;
    check(isRight, "state machine safety", () => `${host.id} restores a wrong snapshot at index ${index}`);
  }

  #apply(host: Host, status: NodeStatus, entry: Entry): void {
    const { index } = entry;
    const command = toNumber(entry.data);
    check(index === host.appliedIndex + 1, "state machine safety", () => `${host.id} applies ${index} out of order`);
    host.appliedIndex = index;
    host.state = (Math.imul(host.state, 31) + command) | 0;
    if (index === this.history.length) {
      this.history.push({ command, state: host.state });
      this.#invariants.committed(host.id, status, entry);
    }
    const first = this.history[index]!.command;
    check(command === first, "state machine safety", () => `index ${index} has both ${first} and ${command}`);
  }

  #send(message: Addressed): void {
    this.onSend(message);
    const { random } = this.#options;
    const { lossRate, duplicationRate, stragglerRate, maxDelay } = this.conditions;
    if (this.cutLinks.has(`${message.from}>${message.to}`) || random() < lossRate) return;
    do {
      this.#schedule(message, this.#now + 1 + this.#upTo(random() < stragglerRate ? 300 : maxDelay - 1));
    } while (random() < duplicationRate);
  }

  #schedule(message: Addressed, arrival: number): void {
    const messages = this.#messagesByArrival.get(arrival);
    if (messages === undefined) this.#messagesByArrival.set(arrival, [message]);
    else messages.push(message);
  }

  #deliver(message: Addressed): void {
    const host = this.hosts.find(({ id }) => id === message.to)!;
    if (host.pausedUntil > this.#now) this.#schedule(message, host.pausedUntil + this.#upTo(STEPS_PER_TICK));
    else host.node?.step(message);
  }

  /** Returns an integer from 0 through `max`. */
  #upTo(max: number): number {
    return Math.floor(this.#options.random() * (max + 1));
  }
}
