/**
 * Gives tasks the environment that the driver had when the action was called.
 *
 * Each slot thread has its own copy of the environment variables. The time zone and the working directory belong to the
 * whole process, so the slot pool changes them only while no task is running.
 */

import { parse } from "node:path";
import type { StageEnvironment } from "@volley/engine/runtime/task/task-spec.js";

/** The time zone and working directory of the executor process. Only the main thread can change them. */
export class ProcessSettings {
  #current: StageEnvironment | undefined;

  /** Returns true if a task with this environment cannot run beside the tasks that were started before it. */
  conflictWith(environment: StageEnvironment): boolean {
    const current = this.#current;
    if (current === undefined) return false;
    return (
      current.workingDirectory !== environment.workingDirectory ||
      current.variables["TZ"] !== environment.variables["TZ"]
    );
  }

  adopt(environment: StageEnvironment): void {
    if (environment === this.#current) return;
    this.#current = environment;
    const timeZone = environment.variables["TZ"];
    if (timeZone !== process.env["TZ"]) {
      if (timeZone === undefined) delete process.env["TZ"];
      else process.env["TZ"] = timeZone;
    }
    // Also when the path is unchanged, because the directory may have been deleted and created again.
    changeDirectory(environment.workingDirectory);
  }
}

/** Falls back to the root directory, so that relative paths never resolve against the directory of an earlier job. */
function changeDirectory(path: string | undefined): void {
  const { root } = parse(process.execPath);
  try {
    process.chdir(path ?? root);
  } catch {
    process.chdir(root);
  }
}

/** The environment variables of one slot thread. */
export class ThreadVariables {
  readonly #initialTimeZone = process.env["TZ"];
  readonly #hostVariables: NodeJS.ProcessEnv;
  #current: StageEnvironment | undefined;

  /** On a cluster, tasks also see the host's own variables, because the driver sends only a few. */
  constructor(hostVariables: NodeJS.ProcessEnv = {}) {
    this.#hostVariables = hostVariables;
  }

  /** V8 caches the time zone per thread and Node cannot reset a worker's cache, so a new zone needs a new thread. */
  needsNewThread(environment: StageEnvironment | undefined): boolean {
    return environment !== undefined && environment.variables["TZ"] !== this.#initialTimeZone;
  }

  /** Also undoes what tasks of earlier stages assigned. Uses no built-in methods, which a task may have replaced. */
  adopt(environment: StageEnvironment | undefined): void {
    if (environment === undefined || environment === this.#current) return;
    this.#current = environment;
    this.#assign({ ...this.#hostVariables, ...environment.variables });
  }

  /** See `TaskIo.useVariablesOf`. */
  readonly useVariablesOf = (rddId: number): (() => void) | undefined => {
    const earlier = this.#current?.ofCaches?.[rddId];
    if (earlier === undefined) return undefined;
    const present = { ...process.env };
    this.#assign({ ...this.#hostVariables, ...earlier });
    return () => this.#assign(present);
  };

  #assign(variables: NodeJS.ProcessEnv): void {
    const { env } = process;
    for (const name in env) {
      if (typeof variables[name] !== "string") delete env[name];
    }
    for (const name in variables) {
      if (env[name] !== variables[name]) env[name] = variables[name];
    }
  }
}
