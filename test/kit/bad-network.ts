/**
 * Puts proxies between a driver and its executors, and between the executors. The processes know only the proxies'
 * ports.
 */

import { Driver } from "@volley/driver/runtime/driver.js";
import type { ClusterManager } from "@volley/driver/runtime/executors/cluster-manager.js";
import { VolleyContext, type VolleyOptions } from "volley";
import { HttpProxy, type ProxyRules } from "./http-proxy.js";

/** Each creation replaces `Driver.start` for its duration, so they take turns. */
let lastCreation: Promise<unknown> = Promise.resolve();

export class BadNetwork {
  readonly #rules: ProxyRules;
  readonly #driver: HttpProxy;
  readonly #executors: HttpProxy[] = [];

  private constructor(rules: ProxyRules) {
    this.#rules = rules;
    this.#driver = new HttpProxy({
      ...rules,
      // An executor registers its port. The driver, and through it the other executors, get its proxy's port instead.
      rewrite: async ({ line }, body) => (line === "POST /v1/register" ? this.#registration(body) : body),
    });
  }

  /** Creates a context whose processes communicate through a network with these rules. */
  static context(rules: ProxyRules, options: VolleyOptions): Promise<{ vc: VolleyContext; network: BadNetwork }> {
    const created = lastCreation.then(() => BadNetwork.#create(rules, options));
    // The caller receives the error.
    lastCreation = created.catch(() => undefined);
    return created;
  }

  static async #create(rules: ProxyRules, options: VolleyOptions) {
    const network = new BadNetwork(rules);
    await network.#driver.listen();
    const start = Driver.start;
    Driver.start = (config) => {
      const { source } = config;
      return start.call(Driver, { ...config, source: source === undefined ? source : network.#through(source) });
    };
    try {
      return { vc: await VolleyContext.create(options), network };
    } catch (error) {
      await network.close();
      throw error;
    } finally {
      Driver.start = start;
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#driver, ...this.#executors].map((proxy) => proxy.close()));
  }

  #through(source: ClusterManager): ClusterManager {
    return {
      start: (order, watch) => {
        this.#driver.upstreamPort = Number(new URL(order.driverUrl).port);
        source.start({ ...order, driverUrl: `http://127.0.0.1:${this.#driver.port}` }, watch);
      },
      decommission: (executorId) => source.decommission?.(executorId),
      end: (executorId) => source.end(executorId),
      stopAll: (reason) => source.stopAll(reason),
    };
  }

  async #registration(body: Buffer): Promise<Buffer> {
    const registration = JSON.parse(body.toString()) as { port: number };
    const existing = this.#executors.find(({ upstreamPort }) => upstreamPort === registration.port);
    const proxy = existing ?? (await new HttpProxy(this.#rules, registration.port).listen());
    if (existing === undefined) this.#executors.push(proxy);
    return Buffer.from(JSON.stringify({ ...registration, port: proxy.port }));
  }
}
