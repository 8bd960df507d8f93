/** A real etcd. Start it in a hook or test with a timeout of INSTALL_TIMEOUT_MS. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { freePort } from "./free-port.ts";
import { installConda } from "./install.ts";

/** Starts one member on loopback ports, without waiting for it to be ready. */
export async function startEtcd(directory: string): Promise<{ url: string; stop(): Promise<void> }> {
  const url = `http://127.0.0.1:${await freePort()}`;
  const peerUrl = `http://127.0.0.1:${await freePort()}`;
  const args = ["--data-dir", directory, "--listen-client-urls", url, "--advertise-client-urls", url];
  const program = join(installConda("etcd", "etcd"), "etcd");
  const server = spawn(program, [...args, "--listen-peer-urls", peerUrl], { stdio: "ignore" });
  const exited = once(server, "exit");
  return {
    url,
    async stop() {
      server.kill("SIGKILL");
      await exited;
    },
  };
}
