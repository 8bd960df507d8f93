/** One task's copy of the values that the functions of its stage capture. Values shared by pipelines stay shared. */

import type { Envelope, OnVariable } from "../../closure/deserialize.js";
import type { DeserializeHost } from "../../closure/types.js";
import type { StageSpec } from "./task-spec.js";

export class TaskBindings {
  readonly #spec: StageSpec;
  readonly #envelopeOf: (id: number) => Envelope;
  readonly #host: DeserializeHost;
  readonly #onVariable: OnVariable;
  readonly #envelopeIdToCopy = new Map<number, ReturnType<Envelope["newCopy"]>>();
  readonly #valueToIndex = new Map<unknown, number>();
  readonly #classes = new Map<number, Map<number, Function | undefined>>();

  constructor(spec: StageSpec, envelopeOf: (id: number) => Envelope, host: DeserializeHost, onVariable: OnVariable) {
    this.#onVariable = onVariable;
    this.#spec = spec;
    this.#envelopeOf = envelopeOf;
    this.#host = host;
  }

  /** Deserializes the bindings with these indices, unless that has been done. */
  valuesOf(indices: readonly number[]): unknown[] {
    const locations = indices.map((index) => this.#spec.bindings[index]!);
    const envelopeIdToValues = new Map<number, Iterator<unknown>>();
    for (const [envelopeId] of locations) {
      if (envelopeIdToValues.has(envelopeId)) continue;
      const roots = locations.filter(([id]) => id === envelopeId).map(([, root]) => root);
      envelopeIdToValues.set(envelopeId, this.#copyOf(envelopeId)(roots).values());
    }
    const values = locations.map(([envelopeId]) => envelopeIdToValues.get(envelopeId)?.next().value);
    for (const [at, index] of indices.entries()) this.#valueToIndex.set(values[at], index);
    return values;
  }

  /** Returns the index of a value that `valuesOf` has returned. */
  indexOf(value: unknown): number | undefined {
    return this.#valueToIndex.get(value);
  }

  /** Returns a class from the first of these bindings' envelopes that has it. It shares its variables with the functions. */
  classOf(indices: readonly number[], classId: number): Function | undefined {
    for (const index of indices) {
      const known = this.#classes.get(index) ?? new Map<number, Function | undefined>();
      if (!known.has(classId)) this.#classes.set(index, known.set(classId, this.#loadClass(index, classId)));
      const found = known.get(classId);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #loadClass(index: number, classId: number): Function | undefined {
    const [envelopeId] = this.#spec.bindings[index]!;
    const root = this.#envelopeOf(envelopeId).rootOfClass(classId);
    return root < 0 ? undefined : (this.#copyOf(envelopeId)([root])[0] as Function);
  }

  #copyOf(envelopeId: number): ReturnType<Envelope["newCopy"]> {
    const copy =
      this.#envelopeIdToCopy.get(envelopeId) ?? this.#envelopeOf(envelopeId).newCopy(this.#host, this.#onVariable);
    this.#envelopeIdToCopy.set(envelopeId, copy);
    return copy;
  }
}
