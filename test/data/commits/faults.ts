/**
 * A cloud save meets one fault at its first request, then at its second, and so on. A passing fault must not fail it, and
 * a stop must not leave a mixture. At that request, Volley's readers must see one whole state or reject the table.
 */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext, VolleyError, type VolleyOptions } from "volley";
import type { CloudServer } from "../../kit/cloud-servers.ts";
import { forwardRequest } from "../../kit/forward-request.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { type Selection, tryPoints } from "./parts.ts";

export const FAULTS = ["status 409", "an expired token", "an outage", "a stop"] as const;
type Fault = (typeof FAULTS)[number];

const TIMEOUT_MS = 900_000;
/** More requests than a store that has never answered gets, even with the SDK's own retry. */
const OUTAGE_REQUESTS = 9;

const rowsOf = (writer: string) => ["mon", "tue"].map((day) => ({ day, writer }));
const save = (vc: VolleyContext, writer: string, target: string) =>
  vc.parallelize(rowsOf(writer), 2).saveAsJsonFile(target, { mode: "overwrite", partitionBy: ["day"] });

export function testFaults(
  start: () => Promise<CloudServer>,
  faults: readonly Fault[],
  { points = /./, parts }: Selection,
  options: VolleyOptions = {},
): void {
  let server: CloudServer;
  let reader: VolleyContext;
  let endpoint: string;
  /** Resolves with the fault that the request meets. */
  let inject: (request: string) => Promise<Fault | undefined>;
  const proxy = createServer(async (incoming, response) => {
    const fault = await inject(`${incoming.method} ${incoming.url}`);
    if (fault === undefined) return forwardRequest(new URL(server.endpoint).origin, incoming, response);
    if (fault === "an outage") return void response.destroy();
    const expired = server.root.startsWith("s3:")
      ? ([400, "ExpiredToken"] as const)
      : ([401, "NoAuthentication"] as const);
    const [status, code] = fault === "status 409" ? [409, "ConditionalRequestConflict"] : expired;
    incoming.resume().on("end", () => response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`));
  });
  const create = (at?: string) =>
    VolleyContext.create({
      master: "local[1]",
      logLevel: "silent",
      maxTaskAttempts: 1,
      ...options,
      ...server.options(at),
    });

  beforeAll(async () => {
    server = await start();
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    const { port } = proxy.address() as AddressInfo;
    endpoint = server.endpoint.replace(new URL(server.endpoint).origin, `http://127.0.0.1:${port}`);
    reader = await create();
  }, INSTALL_TIMEOUT_MS);
  afterAll(async () => {
    await reader?.stop();
    proxy.close().closeAllConnections();
    await server?.stop();
  });

  /** Returns the reads by directory, pattern and partition that see something other than these states. */
  async function wrongReads(target: string, states: readonly string[]): Promise<string[]> {
    const wrong: string[] = [];
    for (const [path, count] of [
      [target, 2],
      [`${target}/day=*/*.json*`, 2],
      [`${target}/day=mon`, 1],
    ] as const) {
      const found = await reader
        .jsonFile<{ writer: string }>(path)
        .collect()
        .then(
          (rows) =>
            rows.length === count ? [...new Set(rows.map(({ writer }) => writer))].join() : `${rows.length} rows`,
          (error: VolleyError) => error.code,
        );
      if (!states.includes(found)) wrong.push(`${path}: ${found}`);
    }
    return wrong;
  }

  it.each(faults)(
    "an overwrite that meets %s at any request leaves one whole state",
    { timeout: TIMEOUT_MS },
    async (fault) => {
      const problems: string[] = [];
      let writer = await create(endpoint);
      const hasReached = await tryPoints(parts, faults.indexOf(fault), async (point) => {
        const name = `${fault.replaceAll(" ", "-")}-${point}`;
        const target = `${server.root}/${name}`;
        inject = async () => undefined;
        await save(writer, "old", target);
        let remaining = point;
        let outage = 0;
        let reading: Promise<string[]> | undefined;
        let stopped: Promise<string[]> | undefined;
        inject = async (request) => {
          const isPoint = points.test(request) && remaining-- === 0;
          if (isPoint) reading = wrongReads(target, ["old", "new", "INPUT_INCOMPLETE"]);
          // The other requests wait too, so that the readers see the state at this point.
          await reading;
          if (isPoint && fault === "an outage") outage = OUTAGE_REQUESTS;
          if (outage-- > 0) return fault;
          // The first signal calls this too, and ends the process as soon as it resolves.
          if (isPoint && fault === "a stop") stopped = writer.stop().then(() => server.keys(`${name}/day=`));
          return isPoint && fault !== "a stop" ? fault : undefined;
        };
        const error = await save(writer, "new", target).then(
          () => undefined,
          (cause: unknown) => cause,
        );
        const isReached = reading !== undefined;
        const found = [...((await reading) ?? [])];
        const isCancelled = VolleyError.is(error, "CANCELLED") || VolleyError.is(error, "CONTEXT_STOPPED");
        if (error !== undefined && !(stopped !== undefined && isCancelled)) found.push(`the save failed: ${error}`);
        if (stopped !== undefined) {
          const keys = (await stopped).filter((key) => !key.endsWith("/"));
          if (keys.length !== 2) found.push(`other engines would read ${keys}`);
          writer = await create(endpoint);
        }
        found.push(...(await wrongReads(target, [error === undefined ? "new" : "old"])));
        problems.push(...found.map((problem) => `point ${point}: ${problem}`));
        return isReached;
      });
      await writer.stop();
      expect(problems).toEqual([]);
      expect(hasReached).toBe(true);
    },
  );
}
