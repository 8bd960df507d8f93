/**
 * The ways in which a script's process can end, during a job or between jobs. None may leave a process, a temporary
 * file or an open port behind.
 */

import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { lingering, PACKAGE_ENTRY, ScriptProcess } from "../../kit/script-process.js";

export const ENDINGS = [
  "stop",
  "stopTwice",
  "crash",
  "exit",
  "forget",
  "SIGINT",
  "SIGTERM",
  "SIGHUP",
  "SIGKILL",
] as const;
export type Ending = (typeof ENDINGS)[number];

const LIMIT_MS = 60_000;
/** The approximate duration of a run: start-up, a shuffle and a spill to disk. */
const SPAN_MS = 900;

export interface EndRun {
  readonly ending: Ending;
  readonly afterMs: number;
  readonly lingeredMs: number;
  readonly violations: readonly string[];
}

/** The script prints ports and process ids as soon as it knows them, and works until it is killed or ends itself. */
const scriptOf = (ending: Ending, afterMs: number) => `
import { VolleyContext, VolleyError, StorageLevel } from ${JSON.stringify(PACKAGE_ENTRY)};
console.log("begun");
const creating = VolleyContext.create({ master: "local-cluster[2,1,32]", progress: false, logLevel: "error" });
const vc = await creating;
console.log("port " + new URL(vc.driver.url).port);
vc.addListener({ onExecutorAdded() { for (const { pid, port } of vc.driver.executors()) console.log("executor " + pid + " " + port); } });
const stopped = (error) => { if (!VolleyError.is(error, "CANCELLED") && !VolleyError.is(error, "CONTEXT_STOPPED") && !VolleyError.is(error, "NO_EXECUTORS")) throw error; };
const work = (async () => {
  for (;;) {
    const rows = vc.range(0, 60_000, 1, 6).map((x) => [x % 500, "row " + x + "-".repeat(200)]).persist(StorageLevel.DISK_ONLY);
    await rows.groupByKey(3).count();
    await rows.unpersist();
  }
})().catch(stopped);
const end = async () => {
  switch (${JSON.stringify(ending)}) {
    case "stop": await vc.stop(); break;
    case "stopTwice": await Promise.all([vc.stop(), vc.stop()]); await vc.stop(); break;
    case "crash": throw new Error("a crash");
    case "exit": process.exit(3);
  }
};
${
  ending === "forget"
    ? `setTimeout(() => vc.cancelAllJobs(), ${afterMs});`
    : ending.startsWith("SIG")
      ? ""
      : `setTimeout(end, ${afterMs});`
}
`;

/** `directory` is created and then removed. */
export async function endRun(ending: Ending, directory: string, seed: number): Promise<EndRun> {
  const afterMs = Math.floor(new Prng(seed).nextDouble() * SPAN_MS);
  mkdirSync(directory);
  const path = join(directory, "script.mjs");
  writeFileSync(path, scriptOf(ending, afterMs));
  const pids = new Set<number>();
  /** Keyed by socket, because another process can take a port as soon as it is free. */
  const sockets = new Map<string, number>();
  const notePort = (port: number) => {
    const socket = listeningSockets().get(port);
    if (socket !== undefined) sockets.set(socket, port);
  };
  const script: ScriptProcess = new ScriptProcess(path, [], directory, LIMIT_MS, (line) => {
    const [word, ...numbers] = line.split(" ");
    if (word === "port") notePort(Number(numbers[0]));
    if (word === "executor") {
      pids.add(Number(numbers[0]));
      notePort(Number(numbers[1]));
    }
    if (word === "begun" && ending.startsWith("SIG"))
      setTimeout(() => script.child.kill(ending as NodeJS.Signals), afterMs);
  });
  const end = await script.ended;
  const listening = new Set(listeningSockets().values());
  const violations = [
    ...(end.hung ? [`did not end within ${LIMIT_MS} ms`] : []),
    ...script.left().map((left) => `left the file ${left}`),
    ...(await lingering(pids)).map((pid) => `left the process ${pid}`),
    ...[...sockets].filter(([socket]) => listening.has(socket)).map(([, port]) => `left the port ${port}`),
    ...wrongStatus(ending, end),
  ];
  rmSync(directory, { recursive: true });
  return { ending, afterMs, lingeredMs: end.lingeredMs, violations };
}

function wrongStatus(ending: Ending, end: { code: number | null; signal: string | null; stderr: string }): string[] {
  const expected = ending.startsWith("SIG")
    ? ending
    : { stop: 0, stopTwice: 0, forget: 0, crash: 1, exit: 3 }[ending as "stop"];
  const found = end.signal ?? end.code;
  return found === expected ? [] : [`ended with ${found}, not ${expected}: ${end.stderr}`];
}

/** Returns this machine's listening TCP sockets, as a map from port to inode. */
function listeningSockets(): ReadonlyMap<number, string> {
  const LISTEN = "0A";
  const rows = ["/proc/net/tcp", "/proc/net/tcp6"].flatMap((path) => readFileSync(path, "latin1").split("\n").slice(1));
  const found = new Map<number, string>();
  for (const row of rows) {
    const [, local, , state, , , , , , inode] = row.trim().split(/\s+/);
    if (state === LISTEN) found.set(Number.parseInt(local?.split(":")[1] as string, 16), inode as string);
  }
  return found;
}
