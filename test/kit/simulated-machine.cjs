/**
 * Preloaded with `--require`, makes a program and its executors see the machine that SIMULATED_MACHINE describes as
 * `cores,GiB`. The real cores and memory stay the same, so wall time means nothing.
 */

const { ChildProcess } = require("node:child_process");
const { syncBuiltinESMExports } = require("node:module");
const os = require("node:os");

const [cores = 1, gibibytes = 1] = String(process.env["SIMULATED_MACHINE"]).split(",").map(Number);
const bytes = () => gibibytes * 2 ** 30;
Object.assign(os, { availableParallelism: () => cores, totalmem: bytes });
Object.assign(process, { constrainedMemory: bytes });
syncBuiltinESMExports();

// Executors do not inherit preloads.
const spawn = Reflect.get(ChildProcess.prototype, "spawn");
/** @this {ChildProcess} @param {{ file: string, args: string[] }} options */
function spawnWithPreload(options) {
  const [program, ...rest] = options.args;
  const args = options.file === process.execPath ? [program, "--require", __filename, ...rest] : options.args;
  return spawn.call(this, { ...options, args });
}
Reflect.set(ChildProcess.prototype, "spawn", spawnWithPreload);
