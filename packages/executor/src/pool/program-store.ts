/** Stores the stages and closure envelopes sent by the driver, until the driver releases them. */

import { assert } from "@volley/engine/lib/assert.js";
import type { StageSpec } from "@volley/engine/runtime/task/task-spec.js";
import { onSharedMemory } from "../shared/shared-memory.js";

interface Incoming {
  readonly stages: ReadonlyMap<number, StageSpec>;
  readonly envelopes: ReadonlySet<number>;
}

const NO_INCOMING: Incoming = { stages: new Map(), envelopes: new Set() };

/**
 * Returns the distinct envelopes of a stage's bindings. A union of thousands of RDDs has thousands of bindings in one
 * envelope.
 */
function envelopesOf(stage: StageSpec): ReadonlySet<number> {
  return new Set(stage.bindings.map(([id]) => id));
}

export class ProgramStore {
  readonly #stages = new Map<number, StageSpec>();
  /** The envelope ids that each stage needs. */
  readonly #needed = new Map<number, ReadonlySet<number>>();
  readonly #envelopes = new Map<number, Uint8Array>();

  addStage(stage: StageSpec): void {
    this.#stages.set(stage.stageKey, stage);
    this.#needed.set(stage.stageKey, envelopesOf(stage));
  }

  /** Stores the envelope in shared memory, so that all slots read the same bytes. */
  addEnvelope(envelopeId: number, bytes: Uint8Array): void {
    this.#envelopes.set(envelopeId, onSharedMemory(bytes));
  }

  /** Whether the stage and all its envelopes are stored here or included in `incoming`. Called for every task. */
  has(stageKey: number, incoming: Incoming = NO_INCOMING): boolean {
    const stage = incoming.stages.get(stageKey);
    const needed = stage === undefined ? this.#needed.get(stageKey) : envelopesOf(stage);
    if (needed === undefined) return false;
    for (const id of needed) {
      if (!incoming.envelopes.has(id) && !this.#envelopes.has(id)) return false;
    }
    return true;
  }

  stage(stageKey: number): StageSpec {
    const stage = this.#stages.get(stageKey);
    assert(stage !== undefined, `stage ${stageKey} is stored`);
    return stage;
  }

  envelope(envelopeId: number): Uint8Array {
    const bytes = this.#envelopes.get(envelopeId);
    assert(bytes !== undefined, `envelope ${envelopeId} is stored`);
    return bytes;
  }

  forget(stages: readonly number[], envelopes: readonly number[]): void {
    for (const key of stages) {
      this.#stages.delete(key);
      this.#needed.delete(key);
    }
    for (const id of envelopes) this.#envelopes.delete(id);
  }
}
