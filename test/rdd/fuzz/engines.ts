/** The ways to run a program on Volley. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { captureEnvelope } from "@volley/capture/internal/capture.js";
import { ClassTable } from "@volley/driver/internal/shared/class-table.js";
import { registerValue } from "@volley/engine/closure/known-values.js";
import type { OptimizeOption } from "@volley/engine/lib/optimizations.js";
import { registeredNameOf } from "@volley/engine/runtime/slot/known-classes.js";
import { blockName } from "@volley/engine/wire/block-id.js";
import { createCodeHost } from "@volley/executor/internal/slot/code-host.js";
import { splitFiles } from "@volley/storage/listing/splits.js";
import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { VolleyContext } from "volley";
import { type Environment, fileContents, generate, type Outcome, type Program, runActions } from "./program.ts";
import type { RandomThieves } from "./random-thieves.ts";

export interface EngineOutcome extends Outcome {
  /** The events that each thread has traced, in order. */
  readonly traces: string[][];
  /** The optimizations that were applied, if the engine can tell. */
  readonly applied?: readonly string[];
  readonly stealing?: RandomThieves | undefined;
  /** The partitions that extra jobs have kept. */
  readonly keptBlocks?: number;
}

export interface Engine {
  readonly name: string;
  run(program: Program): Promise<EngineOutcome>;
}

export interface RealEngine extends Engine {
  stop(): Promise<void>;
}

function modeName(optimize: OptimizeOption): string {
  if (typeof optimize === "boolean") return optimize ? "optimized" : "unoptimized";
  return `without ${optimize.disable.join(", ")}`;
}

async function outcomeOf(program: Program, environment: Environment): Promise<Outcome> {
  try {
    return await runActions(program(environment));
  } catch (error) {
    return { results: [], error: error as Error };
  }
}

let events: string[] = [];
function traceInMemory(tag: string, value: unknown): unknown {
  events.push(`${tag} ${typeof value === "number" ? value : typeof value}`);
  return value;
}
// Tasks call this very function instead of a copy.
registerValue("fuzz-trace", traceInMemory);

/** Runs tasks in this thread, with real closure capture, planning and serialization. It is much faster than a cluster. */
export function inProcess(optimize: OptimizeOption, newThieves?: () => RandomThieves): Engine {
  const host = createCodeHost();
  const run = async (program: Program): Promise<EngineOutcome> => {
    const capture = (roots: readonly unknown[]) =>
      captureEnvelope(roots, {
        describe: () => ({ operator: "an operator", file: "program.js", line: 1, column: 1 }),
        handle: () => undefined,
        known: registeredNameOf,
        classId: (type) => classes.idOfCaptured(type),
        rewritesSpread: vc.optimizations.has("spreadRewrite"),
      });
    const classes = new ClassTable((classId, define) => unpublished.push([classId, define]));
    const unpublished: [number, () => unknown][] = [];
    const vc: LocalContext = new LocalContext(2, optimize, {
      classes,
      host,
      capture(roots) {
        const envelope = capture(roots);
        for (const [classId, define] of unpublished.splice(0))
          vc.store.blocks.set(blockName({ kind: "class", classId }), capture([define()]).bytes);
        return envelope;
      },
    });
    // Programs count in captured objects, to show the order of evaluation.
    vc.loweredErrors = ["CAPTURE_MODIFIED"];
    const thieves = newThieves?.();
    vc.runWithThieves = thieves?.run;
    vc.losesKeptRows = thieves?.losesKeptRows;
    const { store } = vc;
    store.chunkBytes = 1000;
    store.list = (paths, { minPartitions }) =>
      splitFiles(
        paths.map((path) => ({ path, size: store.files.get(path)?.length ?? 0 })),
        minPartitions as number,
      );
    const file: Environment["file"] = (...args) => {
      store.putText("/lines", fileContents(...args));
      return "/lines";
    };
    events = [];
    const outcome = await outcomeOf(program, { vc, generate, file, trace: traceInMemory });
    return { ...outcome, traces: [events], applied: [...vc.applied], stealing: thieves, keptBlocks: vc.keptBlocks };
  };
  return { name: `${modeName(optimize)} in process${newThieves ? " with stealing and kept rows" : ""}`, run };
}

/** Appends each event to a file of the calling thread. */
const traceInto = (directory: string) => (tag: string, value: unknown) => {
  const path = `${directory}/${process.pid}-${process.getBuiltinModule("node:worker_threads").threadId}`;
  process
    .getBuiltinModule("node:fs")
    .appendFileSync(path, `${tag} ${typeof value === "number" ? value : typeof value}\n`);
  return value;
};

/** Runs programs on a real context. */
export async function onMaster(master: string, optimize: OptimizeOption): Promise<RealEngine> {
  const vc = await VolleyContext.create({
    master,
    optimize,
    logLevel: "silent",
    warnings: { CAPTURE_MODIFIED: "ignore" },
    maxTaskAttempts: 1,
    speculation: false,
  });
  const root = mkdtempSync(join(tmpdir(), "volley-programs-"));
  let runs = 0;
  const run = async (program: Program): Promise<EngineOutcome> => {
    // The tasks of a failed job may still be running, so each program has its own directory.
    const traceDirectory = join(root, `traces-${runs++}`);
    mkdirSync(traceDirectory);
    const path = join(root, `lines-${runs}`);
    const file: Environment["file"] = (...args) => {
      writeFileSync(path, fileContents(...args));
      return path;
    };
    const outcome = await outcomeOf(program, { vc, generate, file, trace: traceInto(traceDirectory) });
    await Promise.all([...vc.getPersistentRDDs().values()].map((rdd) => rdd.unpersist()));
    rmSync(path, { force: true });
    const linesOf = (name: string) => readFileSync(join(traceDirectory, name), "utf8").split("\n").slice(0, -1);
    return { ...outcome, traces: readdirSync(traceDirectory).map(linesOf) };
  };
  const stop = async (): Promise<void> => {
    await vc.stop();
    rmSync(root, { recursive: true });
  };
  return { name: `${modeName(optimize)} on ${master}`, run, stop };
}
