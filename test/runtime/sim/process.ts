/**
 * A small model of an executor process. It accepts launches, runs tasks in its slots, reads parent outputs from other
 * processes, stores its own, and reports task ends until they are acknowledged. It can crash, pause or be slow.
 */

import type { TaskDescription } from "@volley/driver/internal/core/events.js";
import { assert } from "@volley/engine/lib/assert.js";
import type { Failure } from "@volley/engine/lib/errors.js";
import type { Prng } from "@volley/engine/lib/math/prng.js";
import type { MapStatus } from "@volley/engine/wire/messages.js";
import type { Clock } from "./clock.js";
import type { Faults } from "./faults.js";
import { DRIVER, type Network } from "./network.js";
import { RESULT_TAG, type ShuffleWork, type StageWork, type Value, valueOf } from "./workload.js";

const KEY_PART = 1_024;
/** Ticks between heartbeats. */
const HEARTBEAT_TICKS = 30;

export interface Launch {
  readonly order: TaskDescription;
  readonly stage: StageWork;
  /** The version of each parent shuffle. Older locations are stale. */
  readonly versions: readonly number[];
}

export type End =
  | { readonly taskId: number; readonly outcome: "succeeded"; readonly value: Value; readonly runMs: number }
  | { readonly taskId: number; readonly outcome: "failed"; readonly failure: Failure }
  | { readonly taskId: number; readonly outcome: "killed" };

export interface Report {
  readonly sequence: number;
  readonly ends: readonly End[];
  readonly blocks: readonly BlockChange[];
  readonly runningTaskIds: readonly number[];
  /** Set in every report once decommissioning has started. */
  readonly graceMs: number | undefined;
  readonly moved: readonly Move[];
  readonly hasLeft: boolean;
}

export interface BlockChange {
  readonly block: string;
  readonly where: "memory" | "gone";
}

export interface Move {
  readonly shuffleId: number;
  readonly mapPartition: number;
  readonly attempt: number;
  readonly toExecutorId: string;
}

/** The parts of the simulation that a process depends on. */
export interface ProcessWorld {
  readonly clock: Clock;
  readonly network: Network;
  readonly faults: Faults;
  readonly random: Prng;
  processOf(executorId: string): VirtualProcess | undefined;
  locations(shuffleId: number): { readonly version: number; readonly outputs: readonly MapStatus[] };
  receiveReport(process: VirtualProcess, report: Report): void;
  register(process: VirtualProcess): void;
  /** Whether the task fails on every attempt. */
  isPoisoned(order: TaskDescription): boolean;
  /** Returns the failure of every task on a broken host. */
  hostFailure(process: VirtualProcess): Failure | undefined;
  notifyFailure(process: VirtualProcess, order: TaskDescription, failure: Failure): void;
  peersOf(process: VirtualProcess): readonly VirtualProcess[];
  /** Called when the process exits after decommissioning. */
  left(process: VirtualProcess): void;
}

interface CachedLocations {
  readonly version: number;
  /** Undefined where the location is unknown. */
  readonly byMapPartition: readonly (MapStatus | undefined)[];
}

interface Task {
  readonly launch: Launch;
  state: "queued" | "running" | "ended";
  isKilled: boolean;
  ignoresKill: boolean;
}

export class VirtualProcess {
  readonly node: number;
  readonly executorId: string;
  readonly incarnation: string;
  readonly slots: number;
  readonly #world: ProcessWorld;
  isUp = true;
  isPaused = false;
  isRegistered = false;
  slowness = 1;
  /** The tick of the last message that the driver received from this process. */
  lastSeenTick = 0;
  readonly #inbox: (() => void)[] = [];
  /** Every task ever launched here, so that a duplicate launch runs once. */
  readonly #tasks = new Map<number, Task>();
  readonly #unfinished = new Set<number>();
  readonly #killedEarly = new Set<number>();
  readonly #waiting: Task[] = [];
  #runningCount = 0;
  readonly #unacknowledged = new Map<number, End>();
  /** By block. */
  readonly #blockChanges = new Map<string, BlockChange>();
  /** By `outputKey`. */
  readonly outputs = new Map<number, Value>();
  readonly #cached = new Set<string>();
  readonly #locations = new Map<number, CachedLocations>();
  #sequence = 0;
  /** The tick by which the process exits. */
  #decommissionDeadline = Number.POSITIVE_INFINITY;
  readonly #moves = new Map<number, Move>();

  constructor(world: ProcessWorld, node: number, executorId: string, incarnation: string, slots: number) {
    this.#world = world;
    this.node = node;
    this.executorId = executorId;
    this.incarnation = incarnation;
    this.slots = slots;
    this.#register();
  }

  /** Runs `action` immediately, after a pause ends, or never if the process is down. */
  deliver(action: () => void): void {
    if (!this.isUp) return;
    if (this.isPaused) this.#inbox.push(action);
    else action();
  }

  crash(): void {
    this.isUp = false;
    this.#inbox.length = 0;
  }

  pause(ticks: number): void {
    if (!this.isUp || this.isPaused) return;
    this.isPaused = true;
    this.#world.clock.after(ticks, () => this.resume());
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    for (const action of this.#inbox.splice(0)) if (this.isUp) action();
  }

  get isDecommissioning(): boolean {
    return this.#decommissionDeadline !== Number.POSITIVE_INFINITY;
  }

  /**
   * Returns queued tasks, finishes running ones and migrates outputs. The process exits after that or when the grace
   * period ends.
   */
  decommission(graceTicks: number): void {
    if (this.isDecommissioning || !this.isRegistered) return;
    this.#decommissionDeadline = this.#world.clock.tick + graceTicks;
    for (const task of this.#waiting.splice(0))
      this.#end(task, { taskId: task.launch.order.taskId, outcome: "killed" });
    this.#migrate();
  }

  #migrate(): void {
    this.deliver(() => {
      const { clock, network, faults } = this.#world;
      const peers = this.#world.peersOf(this);
      for (const [key, value] of this.outputs) {
        if (this.#moves.has(key) || peers.length === 0) continue;
        const peer = peers[faults.draw("decommission", 0, peers.length - 1)]!;
        network.send(this.node, peer.node, () =>
          peer.deliver(() => {
            if (peer.isDecommissioning) return;
            peer.outputs.set(key, value);
            network.send(peer.node, this.node, () => this.deliver(() => this.#moved(key, peer)));
          }),
        );
      }
      const isEmpty = [...this.outputs.keys()].every((key) => this.#moves.has(key));
      const isOver = clock.tick >= this.#decommissionDeadline;
      const isDone = isEmpty && this.#unfinished.size === 0 && this.#unacknowledged.size === 0;
      this.#report(isDone || isOver);
      if (isDone || isOver) this.#world.left(this);
      else clock.after(5, () => this.#migrate());
    });
  }

  #moved(key: number, peer: VirtualProcess): void {
    const output = this.outputs.get(key);
    if (this.#moves.has(key) || output === undefined) return;
    const { shuffleId, mapPartition } = output;
    this.#moves.set(key, { shuffleId, mapPartition, attempt: key % KEY_PART, toExecutorId: peer.executorId });
  }

  launch(launches: readonly Launch[]): void {
    if (this.isDecommissioning) return;
    for (const launch of launches) {
      const { taskId } = launch.order;
      if (this.#tasks.has(taskId) || this.#killedEarly.has(taskId)) continue;
      const ignoresKill = this.#world.faults.occurs("deafTask", 0.1);
      const task: Task = { launch, state: "queued", isKilled: false, ignoresKill };
      this.#tasks.set(taskId, task);
      this.#unfinished.add(taskId);
      this.#waiting.push(task);
    }
    this.#fillSlots();
  }

  kill(taskIds: readonly number[]): void {
    let hasEnded = false;
    for (const taskId of taskIds) {
      const task = this.#tasks.get(taskId);
      if (task === undefined) this.#killedEarly.add(taskId);
      else if (task.state === "queued") {
        this.#waiting.splice(this.#waiting.indexOf(task), 1);
        this.#end(task, { taskId, outcome: "killed" });
        hasEnded = true;
      } else if (task.state === "running") task.isKilled = true;
    }
    // Only then: replying to every kill request would cause a message storm when messages are duplicated.
    if (hasEnded) this.#report();
  }

  acknowledge(taskIds: readonly number[], blocks: readonly string[], moved: readonly Move[]): void {
    for (const { shuffleId, mapPartition, attempt } of moved)
      this.outputs.delete(outputKey(shuffleId, mapPartition, attempt));
    for (const taskId of taskIds) this.#unacknowledged.delete(taskId);
    for (const block of blocks) this.#blockChanges.delete(block);
  }

  acknowledgeRegistration(): void {
    if (this.isRegistered) return;
    this.isRegistered = true;
    this.#heartbeat();
  }

  /** A block is damaged or dropped while the process lives. */
  loseOutput(index: number): boolean {
    const keys = [...this.outputs.keys()];
    const key = keys[index % Math.max(1, keys.length)];
    return key !== undefined && this.outputs.delete(key);
  }

  #register(): void {
    this.deliver(() => {
      if (this.isRegistered) return;
      this.#world.register(this);
      this.#world.clock.after(10, () => this.#register());
    });
  }

  #heartbeat(): void {
    this.deliver(() => {
      this.#report();
      this.#world.clock.after(HEARTBEAT_TICKS, () => this.#heartbeat());
    });
  }

  #report(hasLeft = false): void {
    if (!this.isRegistered) return;
    const runningTaskIds = [...this.#unfinished];
    const report: Report = {
      sequence: this.#sequence++,
      ends: [...this.#unacknowledged.values()],
      blocks: [...this.#blockChanges.values()],
      runningTaskIds,
      graceMs: this.isDecommissioning
        ? Math.max(0, this.#decommissionDeadline - this.#world.clock.tick) * 100
        : undefined,
      moved: [...this.#moves.values()],
      hasLeft,
    };
    this.#world.network.send(this.node, DRIVER, () => this.#world.receiveReport(this, report));
  }

  #fillSlots(): void {
    while (this.#runningCount < this.slots && this.#waiting.length > 0) this.#start(this.#waiting.shift() as Task);
  }

  #start(task: Task): void {
    const { random, clock, faults } = this.#world;
    task.state = "running";
    this.#runningCount++;
    const slow = faults.occurs("slow", 0.1) ? faults.draw("slow", 20, 200) : 0;
    const ticks = (1 + random.nextInt(5) + slow) * this.slowness;
    // Half of the inputs are read at the beginning, half at the end: much can happen in between.
    const read: Value[] = [];
    const failure = this.#read(task.launch, read, 0);
    const started = clock.tick;
    clock.after(failure === undefined ? ticks : 1, () =>
      this.deliver(() => this.#finish(task, read, failure, started)),
    );
  }

  #finish(task: Task, read: Value[], early: Failure | undefined, started: number): void {
    const { clock, faults } = this.#world;
    const { order } = task.launch;
    const { taskId } = order;
    if (task.ignoresKill && task.isKilled && !faults.isHealed) {
      clock.after(20, () => this.deliver(() => this.#finish(task, read, early, started)));
      return;
    }
    this.#runningCount--;
    if (task.isKilled) this.#end(task, { taskId, outcome: "killed" });
    else {
      const failure = early ?? this.#read(task.launch, read, 1) ?? this.#ownFailure(order);
      if (failure === undefined) this.#succeed(task, read, (clock.tick - started) * 100);
      else {
        this.#world.notifyFailure(this, order, failure);
        this.#end(task, { taskId, outcome: "failed", failure });
      }
    }
    this.#fillSlots();
    this.#report();
  }

  #succeed({ launch: { order, stage } }: Task, inputs: readonly Value[], runMs: number): void {
    const { shuffle } = stage;
    const nonce = stage.isDeterministic ? 0 : 1 + order.taskId;
    const tag = shuffle?.shuffleId ?? RESULT_TAG;
    const content = valueOf(tag, order.partition, inputs, nonce);
    const value: Value = { shuffleId: tag, mapPartition: order.partition, content, inputs };
    if (shuffle !== undefined) this.outputs.set(outputKey(shuffle.shuffleId, order.partition, order.attempt), value);
    if (stage.rddId !== undefined) this.#cache(`rdd_${stage.rddId}_${order.partition}`);
    this.#end(this.#tasks.get(order.taskId) as Task, { taskId: order.taskId, outcome: "succeeded", value, runMs });
  }

  #end(task: Task, end: End): void {
    task.state = "ended";
    this.#unfinished.delete(end.taskId);
    this.#unacknowledged.set(end.taskId, end);
  }

  /** The cache holds two blocks and evicts the oldest. */
  #cache(block: string): void {
    this.#cached.add(block);
    this.#blockChanges.set(block, { block, where: "memory" });
    if (this.#cached.size <= 2) return;
    const oldest = this.#cached.values().next().value as string;
    this.#cached.delete(oldest);
    this.#blockChanges.set(oldest, { block: oldest, where: "gone" });
  }

  /** The tasks that were launched here and have not ended. */
  get taskIds(): readonly number[] {
    return [...this.#unfinished];
  }

  #ownFailure(order: TaskDescription): Failure | undefined {
    const { faults } = this.#world;
    const ofHost = this.#world.hostFailure(this);
    if (ofHost !== undefined) return ofHost;
    if (this.#world.isPoisoned(order)) return { code: "USER_FUNCTION_FAILED", message: "poison", details: {} };
    if (faults.occurs("misuse", 0.01)) return { code: "NOT_A_PAIR", message: "not a pair", details: {} };
    // Only the thread runs out of memory; the process survives.
    if (faults.occurs("memory", 0.1)) return { code: "OUT_OF_MEMORY", message: "no heap", details: {} };
    if (faults.occurs("taskFailure", 0.25)) return { code: "USER_FUNCTION_FAILED", message: "bad luck", details: {} };
    return undefined;
  }

  /** Reads every other map output of each parent, starting at `first`, into its position in `into`. */
  #read({ stage, versions }: Launch, into: Value[], first: 0 | 1): Failure | undefined {
    let base = 0;
    for (const [place, parent] of stage.parents.entries()) {
      for (let mapPartition = first; mapPartition < parent.size; mapPartition += 2) {
        const value =
          this.#fetch(parent, mapPartition, versions[place]!, false) ??
          this.#fetch(parent, mapPartition, versions[place]!, true);
        if (value === undefined) {
          const executorId = this.#located(parent, mapPartition)?.executorId ?? "";
          const { shuffleId } = parent;
          return {
            code: "FETCH_FAILED",
            message: "unreachable",
            details: {},
            fetch: { shuffleId, mapPartition, executorId },
          };
        }
        into[base + mapPartition] = value;
      }
      base += parent.size;
    }
    return undefined;
  }

  #located(parent: ShuffleWork, mapPartition: number): MapStatus | undefined {
    return this.#locations.get(parent.shuffleId)?.byMapPartition[mapPartition];
  }

  #fetch(parent: ShuffleWork, mapPartition: number, version: number, isRefresh: boolean): Value | undefined {
    const { shuffleId } = parent;
    const known = this.#locations.get(shuffleId);
    if (known === undefined || known.version < version || isRefresh) {
      if (!this.#world.network.reaches(this.node, DRIVER)) return undefined;
      const { version: found, outputs } = this.#world.locations(shuffleId);
      const byMapPartition = new Array<MapStatus | undefined>(parent.size).fill(undefined);
      for (const output of outputs) byMapPartition[output.mapPartition] = output;
      this.#locations.set(shuffleId, { version: found, byMapPartition });
    }
    const location = this.#located(parent, mapPartition);
    if (location === undefined) return undefined;
    const holder = this.#world.processOf(location.executorId);
    if (holder === undefined || !holder.isUp || holder.isPaused || !this.#world.network.reaches(this.node, holder.node))
      return undefined;
    return holder.outputs.get(outputKey(shuffleId, mapPartition, location.attempt));
  }
}

/** A numeric key for a map output, because it is looked up on every read. */
export function outputKey(shuffleId: number, mapPartition: number, attempt: number): number {
  assert(mapPartition < KEY_PART && attempt < KEY_PART, "partitions and attempts fit into a key");
  return (shuffleId * KEY_PART + mapPartition) * KEY_PART + attempt;
}
