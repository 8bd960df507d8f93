/** The `spark://` and `yarn` masters. Each executor is the child process of a Spark task that runs until it ends. */

import { once } from "node:events";
import { connect } from "node:net";
import type { ClusterApplication, ClusterBackend } from "@volley/driver/cluster/backend.js";
import { bootArguments } from "@volley/driver/cluster/program.js";
import type { Address, Master } from "@volley/driver/config/master.js";
import type { ExecutorListener } from "@volley/driver/runtime/executors/cluster-manager.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { describeExit } from "../boot-failure.js";
import { type HostListener, SparkHost } from "./spark-host.js";
import { submitCommand } from "./submit-command.js";

const CONNECT_TIMEOUT_MS = 10_000;
/** Starting a JVM and registering takes long on a busy machine. `noExecutorsTimeoutMs` can raise this limit. */
const START_TIMEOUT_MS = 120_000;
const PENDING = "its task has not started in Spark, or has not connected; check that Spark has free cores and memory";

export async function connectSpark(
  application: ClusterApplication,
  { master, addresses }: Extract<Master, { kind: "spark" }>,
): Promise<ClusterBackend> {
  const { options, secret } = application;
  const managerHost = addresses.length === 0 ? undefined : await reachableHost(addresses);
  const executors = new Map<string, ExecutorListener>();
  const exited = (executorId: string, detail: string) => {
    const listener = executors.get(executorId);
    executors.delete(executorId);
    listener?.exited({ detail, isOutOfMemory: false });
  };
  const listener: HostListener = {
    exited: ({ executorId, status, output }) => exited(executorId, describeExit(status, output)),
    printed: (line) => application.log("debug", `spark-submit: ${line}`),
  };
  const timeoutMs = Math.max(START_TIMEOUT_MS, options.noExecutorsTimeoutMs ?? 0);
  const host = await SparkHost.start((socket) => submitCommand(application, master, socket), listener, timeoutMs);
  let isStopping = false;
  void host.ended.then((explanation) => isStopping || application.stop(explanation));

  return {
    managerHost,
    start(executor, listener) {
      executors.set(executor.executorId, listener);
      listener.pending(PENDING);
      const command = [options.spark?.node ?? "node", ...bootArguments(application.bootOptions(executor))];
      host.send({ type: "start", executorId: executor.executorId, command, secret });
    },
    end(executorId) {
      host.send({ type: "end", executorId });
    },
    stopAll() {
      isStopping = true;
      return host.stop();
    },
    // The host script sees its socket close, and stops the Spark application.
    killNow() {},
  };
}

/** Spark itself takes a minute to give up on a master that is not there. */
async function reachableHost(addresses: readonly Address[]): Promise<string> {
  const problems: string[] = [];
  for (const { host, port } of addresses) {
    const socket = connect(port, host.replace(/^\[|\]$/g, ""));
    try {
      await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) });
      return host;
    } catch (error) {
      const { name, code } = error as NodeJS.ErrnoException;
      problems.push(`${host}:${port} (${name === "AbortError" ? "no response" : code})`);
    } finally {
      socket.destroy();
    }
  }
  throw new VolleyError("NO_EXECUTORS", `cannot reach a Spark master at ${problems.join(" or ")}`);
}
