import { VolleyContext, VolleyError, type VolleyOptions } from "volley";

type Hook = (callback: () => Promise<void>) => unknown;

/** A test runner's hooks: `beforeAll` and `afterAll` of vitest or Jest, or `before` and `after` of `node:test`. */
export type ContextHooks =
  { readonly beforeAll: Hook; readonly afterAll: Hook } | { readonly before: Hook; readonly after: Hook };

/** The context that the tests of a file or suite share. */
export interface SharedContext {
  /** The running context. Throws INVALID_ARGUMENT if it is read outside the tests and their hooks. */
  readonly vc: VolleyContext;
}

/**
 * Starts one context before the tests of the current file or suite, and stops it after them. The defaults are
 * `master: "local[2]"` and no progress line, so that partition counts and output are the same on every machine, and
 * `warnings: "strict"`, so that a warning that the answer may be wrong fails the test.
 *
 * @throws INVALID_ARGUMENT if `hooks` lacks one of the two hooks
 * @example
 * const shared = sharedContext({ beforeAll, afterAll });
 * test("sum", async () => expect(await shared.vc.parallelize([1, 2]).sum()).toBe(3));
 * @see Spark's SharedSparkContext
 */
export function sharedContext(hooks: ContextHooks, options: VolleyOptions = {}): SharedContext {
  const given: Partial<Record<"beforeAll" | "afterAll" | "before" | "after", Hook>> = hooks ?? {};
  const before = given.beforeAll ?? given.before;
  const after = given.afterAll ?? given.after;
  if (typeof before !== "function" || typeof after !== "function")
    throw new VolleyError(
      "INVALID_ARGUMENT",
      "sharedContext needs the test runner's hooks: pass { beforeAll, afterAll } from vitest or { before, after } from node:test",
    );

  let context: VolleyContext | undefined;
  before(async () => {
    context = await VolleyContext.create({
      master: "local[2]",
      appName: "test",
      progress: false,
      warnings: "strict",
      ...options,
    });
  });
  after(async () => {
    await context?.stop();
  });
  return {
    get vc() {
      if (context !== undefined) return context;
      throw new VolleyError(
        "INVALID_ARGUMENT",
        "the shared context has not started; read `vc` inside a test or a hook",
      );
    },
  };
}
