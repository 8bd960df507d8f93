/** Sends the driver's environment variables and working directory with the stages of a job. */

import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { StageEnvironment } from "@volley/engine/runtime/task/task-spec.js";
import { executorVariables } from "../config/executor-variables.js";
import type { DriverConfig } from "../runtime/driver.js";

let latest: StageEnvironment | undefined;

/**
 * Returns a snapshot of this process, as tasks should see it. Equal snapshots are shared, because every retained map
 * stage holds one.
 */
export function currentEnvironment(
  { cluster, executorEnv, observers, profile, stopTimeoutMs }: DriverConfig,
  setups: readonly number[] = [],
): StageEnvironment {
  const variables: Record<string, string> = {};
  // Test frameworks replace process.env with a plain object, whose values need not be strings.
  for (const [name, value] of Object.entries(process.env)) {
    if (value !== undefined) variables[name] = String(value);
  }
  const own = { variables, workingDirectory: workingDirectory() };
  const visible = cluster?.restrict(own) ?? own;
  const loweredErrors = observers?.warnings.loweredErrors ?? [];
  const snapshot = {
    ...visible,
    variables: { ...visible.variables, ...executorVariables(executorEnv) },
    ...(observers?.recordsDetails === true && { recordsOutput: true }),
    ...(loweredErrors.length > 0 && { loweredErrors }),
    ...(stopTimeoutMs !== undefined && { rowGraceMs: stopTimeoutMs }),
    ...(setups.length > 0 && { setups }),
    ...(profile === true && { profile }),
  };
  if (latest === undefined || JSON.stringify(latest) !== JSON.stringify(snapshot)) latest = snapshot;
  return latest;
}

/** A map stage of an earlier job keeps its environment, so that lost outputs are recomputed with the same values. */
export function withEnvironment(stage: PlannedStage, environment: StageEnvironment): PlannedStage {
  return stage.spec.environment === undefined ? { ...stage, spec: { ...stage.spec, environment } } : stage;
}

function workingDirectory(): string | undefined {
  try {
    return process.cwd();
  } catch {
    // The directory has been deleted. Jobs that use no relative paths still work.
    return undefined;
  }
}
