/** What the `arrayPooling` pass and the pool of a task agree on. */

export const POOLED_TYPES = [Float64Array, Float32Array, Int32Array] as const;

/** V8 allocates a typed array up to this size on its heap, which is cheap. A larger one takes about a microsecond. */
export const HEAP_ARRAY_BYTES_MAX = 64;

/** The free variables of a rewritten function: the pool, and a temporary. */
export const POOL_NAMES = { pool: "$volleyPool", receiver: "$volleyPoolReceiver" } as const;

/** The source of a function, its copy for typed arrays, and its copy for plain arrays. */
export type RewrittenSources = readonly [original: string, typed: string, plain: string];
