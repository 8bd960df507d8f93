/** Installs, starts and stops the real systems of `npm run stress backends`. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { installConda, installDebian, installPython } from "../../kit/install.ts";

export const PROJECT = fileURLToPath(new URL("../../..", import.meta.url));
export const DEPLOY = join(PROJECT, "packages/volley/deploy");
/** The only host's address. It is also the address of the `kubernetes` Service, so that pods need no kube-proxy. */
export const NODE_ADDRESS = "10.96.0.1";
export const TIMEOUT_MS = 300_000;
export const POLLING = { timeout: TIMEOUT_MS, interval: 500 };

/** Each returns the directories to add to the PATH. */
export const INSTALLERS = {
  kubernetes() {
    installDebian("containerd", "runc", "containernetworking-plugins", "busybox-static", "iproute2");
    const packages = ["server", "node", "client"].map((part) => `kubernetes-${part}=1.34`);
    return [installConda("kubernetes", ...packages), installConda("etcd", "etcd")];
  },
  spark: () => [installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn")],
  slurm() {
    installDebian("slurmctld", "slurmd", "slurm-client", "munge");
    return [];
  },
  standalone: () => [],
};

/**
 * One of the scripts in this directory, running as the first process of its own PID and mount namespaces. It creates
 * `$DIR/ready` once the system works, and exits when its input closes, which ends every process that it started.
 */
export class System {
  /** For the script's configuration and logs. */
  readonly directory: string;
  /** The variables for the system's command-line tools. */
  readonly env: NodeJS.ProcessEnv;
  readonly #name: keyof typeof INSTALLERS;
  #stop: (() => Promise<unknown>) | undefined;

  constructor(name: keyof typeof INSTALLERS) {
    if (process.env.VOLLEY_TEST_SANDBOX !== "1") throw new Error("run these tests with `npm run stress backends`");
    this.#name = name;
    this.directory = mkdtempSync(join(tmpdir(), `${name}-`));
    const PATH = [...INSTALLERS[name](), process.env.PATH].join(":");
    this.env = { PATH, HOME: this.directory, TMPDIR: this.directory, DIR: this.directory, PROJECT, NODE_ADDRESS };
  }

  /** `wrapper` is a command that runs its arguments. */
  async start(wrapper: readonly string[] = []): Promise<void> {
    const script = readFileSync(new URL(`./${this.#name}.sh`, import.meta.url), "utf8");
    const unshare = ["unshare", "--pid", "--mount", "--ipc", "--fork", "--kill-child", "--mount-proc"];
    const [program, ...args] = [...wrapper, ...unshare, "bash", "--norc", "-euc", script];
    const child = spawn(program!, args, { cwd: this.directory, env: this.env, stdio: ["pipe", "ignore", "inherit"] });
    const exited = once(child, "exit");
    this.#stop = () => child.stdin.end() && exited;
    for (const deadline = Date.now() + TIMEOUT_MS; !readdirSync(this.directory).includes("ready"); await sleep(250)) {
      if (child.exitCode !== null || Date.now() > deadline)
        throw new Error(`${this.#name} did not start:\n${this.logs()}`);
    }
  }

  /** Returns the end of each log. */
  logs(): string {
    const names = readdirSync(this.directory).filter((name) => name.endsWith(".log"));
    return names
      .map((name) => `${name}:\n${readFileSync(join(this.directory, name), "utf8").slice(-2_000)}`)
      .join("\n");
  }

  async stop(): Promise<void> {
    await this.#stop?.();
    // Spark may still be removing its own files, at which `rmSync` stops in Node 24 and 26.
    await rm(this.directory, { recursive: true, force: true });
  }
}

/** Returns the launchers and executors, in any PID namespace, that belong to the driver at this address or directory. */
export function processesMentioning(text: string): string[] {
  return readdirSync("/proc").flatMap((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(text) ? [`process ${pid}`] : [];
    } catch {
      // The process has exited.
      return [];
    }
  });
}
