import { queryScope } from "volley/internal";
import type { QueryNode } from "../execution/query-builder.js";

/**
 * The temporary views of a session, by name in lower case. As in Spark, one that a streaming query creates, for example in
 * `foreachBatch`, belongs to that query. There it hides the session's view of that name.
 */
export class Views {
  readonly #shared = new Map<string, QueryNode>();
  readonly #queryToViews = new WeakMap<object, Map<string, QueryNode>>();

  get(name: string): QueryNode | undefined {
    return this.#own().get(name) ?? this.#shared.get(name);
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  set(name: string, view: QueryNode): void {
    this.#own().set(name, view);
  }

  delete(name: string): boolean {
    return this.#own().delete(name) || this.#shared.delete(name);
  }

  keys(): Iterable<string> {
    return new Map(this).keys();
  }

  [Symbol.iterator](): Iterator<[string, QueryNode]> {
    return new Map([...this.#shared, ...this.#own()]).entries();
  }

  #own(): Map<string, QueryNode> {
    const query = queryScope.getStore();
    if (query === undefined) return this.#shared;
    const views = this.#queryToViews.get(query) ?? new Map<string, QueryNode>();
    this.#queryToViews.set(query, views);
    return views;
  }
}
