/**
 * `npm run stress backends [-- kubernetes spark slurm standalone]`: tests the backends against the real systems. It needs
 * Linux and root. The systems are installed first, because the tests then run in a network namespace of their own,
 * where they can use fixed addresses and ports without touching the machine's network.
 */

import { spawnSync } from "node:child_process";
import { INSTALLERS, NODE_ADDRESS } from "./system.ts";

const args = process.argv.slice(2);
const named = Object.keys(INSTALLERS).filter((name) => args.includes(name));
for (const [name, install] of Object.entries(INSTALLERS)) if (named.length === 0 || named.includes(name)) install();

const setup = [
  "hostname localhost",
  "ip link set lo up",
  "ip link add node type bridge",
  `ip address add ${NODE_ADDRESS}/32 dev node`,
  "ip link set node up",
  "ip route add default dev node",
  'VOLLEY_TEST_SANDBOX=1 exec "$@"',
].join(" && ");
const vitest = [process.execPath, "scripts/run-tool.mjs", "vitest", "run", "--project=backends", "--maxWorkers=1"];
const command = ["--net", "--uts", "sh", "-c", setup, "sh", ...vitest, ...args];
process.exitCode = spawnSync("unshare", command, { stdio: "inherit" }).status ?? 1;
