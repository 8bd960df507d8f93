/**
 * Kills the driver or an executor during a save (text or a checkpoint), then repeats the save. Output marked as
 * complete must be correct byte for byte, the second save must take over or remove incomplete output, and only part
 * files and _SUCCESS may remain.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { isRunning, lingering, ScriptProcess } from "../../kit/script-process.js";
import { lineOf, PARTITIONS, ROWS, type SaveLine, type SaveOptions } from "./save-lines.js";

const LIMIT_MS = 60_000;
/** The approximate duration of a save, without and with a slow first attempt and speculation. */
const SAVE_MS = 600;
const SLOW_SAVE_MS = 2_800;
const EXPECTED = Array.from({ length: ROWS }, (_, index) => lineOf(index));

export interface SaveRun {
  readonly seed: number;
  readonly what: string;
  /** The outcome of the first save. */
  readonly outcome: string;
  readonly violations: readonly string[];
}

/** When to kill the process. */
type Moment = { readonly afterMs: number } | { readonly afterFirstPartMs: number };

export async function saveRun(script: string, directory: string, seed: number): Promise<SaveRun> {
  const random = new Prng(seed);
  const kind = seed % 2 === 0 ? "text" : "checkpoint";
  const slow = random.nextDouble() < 0.4;
  const victim = random.nextDouble() < 0.6 ? "driver" : "executor";
  const moment: Moment =
    random.nextDouble() < 0.5
      ? { afterMs: random.nextDouble() * (slow ? SLOW_SAVE_MS : SAVE_MS) }
      : { afterFirstPartMs: random.nextDouble() * 4 };
  mkdirSync(directory);
  const saved = join(directory, "saved");
  const first = await runOnce(
    script,
    join(directory, "first"),
    { kind, directory, slow, alsoRead: [] },
    (pids, script_) => {
      const strike = () => {
        const pid = victim === "driver" ? script_.child.pid : pids.filter(isRunning)[0];
        if (pid !== undefined && isRunning(pid)) process.kill(pid, "SIGKILL");
      };
      if ("afterMs" in moment) setTimeout(strike, moment.afterMs);
      else onFirstPartFile(saved, script_, () => setTimeout(strike, moment.afterFirstPartMs));
    },
  );
  const violations = [...first.violations];
  const outcome = first.saved ? "saved" : (first.error ?? "killed");
  if (victim === "executor" && outcome !== "saved") violations.push(`the loss of one executor: ${outcome}`);
  const completed = completeTargets(saved, kind);
  const second = await runOnce(
    script,
    join(directory, "second"),
    { kind, directory, slow: false, alsoRead: kind === "checkpoint" ? completed : [] },
    () => undefined,
  );
  violations.push(...second.violations);
  const expected = kind === "text" && completed.length > 0 ? "OUTPUT_EXISTS" : "saved";
  const secondOutcome = second.saved ? "saved" : second.error;
  if (secondOutcome !== expected) violations.push(`the second save: ${secondOutcome}, not ${expected}`);
  violations.push(...unexpectedFiles(directory, saved), ...wrongLines(kind, saved, [...first.read, ...second.read]));
  rmSync(directory, { recursive: true });
  return { seed, what: `${kind}${slow ? " with speculation" : ""}, ${victim} killed`, outcome, violations };
}

interface Ended {
  readonly saved: boolean;
  readonly error: string | undefined;
  readonly read: readonly (readonly string[])[];
  readonly violations: readonly string[];
}

async function runOnce(
  script: string,
  own: string,
  options: SaveOptions,
  saving: (pids: readonly number[], script: ScriptProcess) => void,
): Promise<Ended> {
  mkdirSync(own);
  const pids = new Set<number>();
  const read: (readonly string[])[] = [];
  let saved = false;
  let error: string | undefined;
  const process_: ScriptProcess = new ScriptProcess(script, [JSON.stringify(options)], own, LIMIT_MS, (text) => {
    const line = JSON.parse(text) as SaveLine;
    if (line.kind === "executors") for (const pid of line.pids) pids.add(pid);
    else if (line.kind === "saving") saving([...pids], process_);
    else if (line.kind === "read") read.push(line.lines);
    else if (line.kind === "saved") saved = true;
    else error = line.code;
  });
  const end = await process_.ended;
  const violations = [
    ...(end.hung ? ["did not end"] : []),
    ...process_.left().map((path) => `left the file ${path} in the temporary directory`),
    ...(await lingering(pids)).map((pid) => `left the process ${pid}`),
    ...(saved || error !== undefined || end.signal === "SIGKILL" ? [] : [`ended with ${end.code}: ${end.stderr}`]),
  ];
  return { saved, error, read, violations };
}

/** Polls, because the window lasts only milliseconds. */
function onFirstPartFile(saved: string, { child }: ScriptProcess, then: () => void): void {
  const poll = () => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    // Files under _temporary are not committed yet.
    if (filesUnder(saved).some((path) => /part-\d{5}$/.test(path))) then();
    else setTimeout(poll, 1);
  };
  poll();
}

function filesUnder(directory: string): readonly string[] {
  try {
    return readdirSync(directory, { recursive: true, encoding: "utf8" });
  } catch (error) {
    // The directory does not exist yet, or an entry was removed during the listing.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}

/** Returns the targets that are marked as complete. */
function completeTargets(saved: string, kind: SaveOptions["kind"]): readonly string[] {
  if (kind === "text") return existsSync(join(saved, "_SUCCESS")) ? [saved] : [];
  return filesUnder(saved)
    .filter((path) => /^[^/]+\/rdd-\d+\/_SUCCESS$/.test(path))
    .map((path) => join(saved, path, ".."));
}

/**
 * Lists everything except part files and _SUCCESS. This includes checkpoint directories, except that of an application that
 * died before writing anything.
 */
function unexpectedFiles(directory: string, saved: string): readonly string[] {
  const own = /^(first|second|saved|first-try-\d+)$/;
  const beside = readdirSync(directory).filter((name) => !own.test(name));
  const inside = filesUnder(saved).filter(
    (path) => !/^(app-[a-z0-9-]+(\/rdd-\d+(\/(_SUCCESS|part-\d{5}))?)?|_SUCCESS|part-\d{5})$/.test(path),
  );
  return [...beside, ...inside].map((path) => `left ${path}`);
}

function wrongLines(kind: SaveOptions["kind"], saved: string, read: readonly (readonly string[])[]): readonly string[] {
  const found: string[] = [];
  for (const lines of read) {
    if (isDeepStrictEqual(lines, EXPECTED)) continue;
    const at = lines.findIndex((line, index) => line !== EXPECTED[index]);
    found.push(`a checkpoint has ${lines.length} lines, expected ${ROWS}, and differs from line ${at}: ${lines[at]}`);
  }
  const parts = filesUnder(saved).filter((path) => /part-\d{5}$/.test(path));
  const targets = completeTargets(saved, kind).length;
  if (parts.length !== targets * PARTITIONS) found.push(`${parts.length} parts for ${targets} targets`);
  if (kind === "text") {
    const text = [...parts].sort().map((name) => readFileSync(join(saved, name), "utf8"));
    if (text.join("") !== EXPECTED.map((line) => `${line}\n`).join(""))
      found.push("the saved bytes differ from the expected bytes");
  } else if (read.length === 0) found.push("no checkpoint was read");
  return found;
}
