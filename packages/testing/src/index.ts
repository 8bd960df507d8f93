/** Helpers for testing programs that use Volley, with any test runner. See docs/guide/testing.md. */

export { type ContextHooks, type SharedContext, sharedContext } from "./shared-context.js";
