/** `t.sampling` in generated code: draws samples that are the same in every attempt of a task. */

import { mixSeed, Prng } from "../../lib/math/prng.js";
import { ExactDraws } from "../sampling/exact-draws.js";
import { Reservoir } from "../sampling/reservoir.js";
import type { TaskIo } from "../task/task-io.js";

export class TaskSampling {
  readonly #io: TaskIo;

  constructor(io: TaskIo) {
    this.#io = io;
  }

  /** Returns a random generator for this partition that produces the same sequence in every attempt. */
  random(seed: number): Prng {
    return this.randomOf(seed, this.#io.partition);
  }

  randomOf(seed: number, partition: number): Prng {
    return new Prng(mixSeed(seed, partition));
  }

  reservoir(size: number): Reservoir {
    return new Reservoir(size, this.random(0));
  }

  /** Creates the sampler that decides how many times each row of a key is drawn. */
  exactDraws(
    quotas: ConstructorParameters<typeof ExactDraws>[0],
    seed: number,
    partition: number,
    withReplacement: boolean,
  ): ExactDraws {
    return new ExactDraws(quotas, seed, partition, withReplacement);
  }
}
