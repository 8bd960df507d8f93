/** A recommendation about performance. The rules are listed in docs/guide/monitoring.md. */
export interface Advice {
  /** The name of the rule, such as `skewed-key`. */
  readonly rule: string;
  /** What was measured, and what to change. */
  readonly message: string;
  /** The call to change, such as `groupByKey at words.ts:12`. */
  readonly site?: string | undefined;
  /** The stage in which the problem was measured. */
  readonly stageId?: number | undefined;
}

/** Advice that follows from the user's code, but needs the measured size of a shuffle. */
export interface ShuffleAdvice {
  readonly shuffleId: number;
  describe(rows: number, bytes: number): Advice | undefined;
}

export type Advise = (advice: Advice) => void;
