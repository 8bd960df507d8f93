/** Verdaccio on loopback. It keeps one package to itself, and fetches all others from the registry that npm is set to. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../../kit/free-port.ts";
import { installNpm } from "../../kit/install.ts";

export async function startRegistry(directory: string, packageName: string) {
  const address = `127.0.0.1:${await freePort()}`;
  const upstream = execFileSync("npm", ["config", "get", "registry"], { cwd: directory, encoding: "utf8" }).trim();
  const config = {
    storage: join(directory, "storage"),
    listen: address,
    max_body_size: "50mb",
    web: { enable: false },
    log: { type: "stdout", level: "error" },
    uplinks: { upstream: { url: upstream, timeout: "120s", maxage: "2h" } },
    packages: { [packageName]: { access: "$all", publish: "$all" }, "**": { access: "$all", proxy: "upstream" } },
  };
  // JSON is valid YAML.
  const configFile = join(directory, "verdaccio.yaml");
  writeFileSync(configFile, JSON.stringify(config));
  const program = join(installNpm("verdaccio-6.10", "verdaccio@6.10"), "verdaccio/bin/verdaccio");
  const server = spawn(process.execPath, [program, "--config", configFile], { stdio: ["ignore", 1, 2, "ipc"] });
  const exited = once(server, "exit");
  // It sends a message once it listens.
  await Promise.race([once(server, "message"), exited]);
  if (server.exitCode !== null) throw new Error("Verdaccio did not start");
  return {
    address,
    async stop() {
      server.kill("SIGKILL");
      await exited;
    },
  };
}
