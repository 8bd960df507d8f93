/** Real MariaDB and MongoDB servers on loopback. Start them in a test with a timeout of INSTALL_TIMEOUT_MS; they end with it. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect } from "node:net";
import { userInfo } from "node:os";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { freePort } from "./free-port.ts";
import { installConda, installDebian } from "./install.ts";
import { temporaryDirectory } from "./marker-files.ts";

async function serve(program: string, args: readonly string[], port: number): Promise<void> {
  const server = spawn(program, args, { stdio: "ignore" });
  const ended = once(server, "exit");
  onTestFinished(async () => {
    server.kill("SIGKILL");
    await ended;
  });
  const isListening = async () => {
    const socket = connect(port, "127.0.0.1");
    await once(socket, "connect");
    // The server would reset a connection that stays open without a handshake.
    socket.destroy();
  };
  await vi.waitFor(isListening, { timeout: 120_000, interval: 200 });
}

/** Runs the statements in the empty database `shop`, and returns its URL. */
export async function startMariaDb(statements = ""): Promise<string> {
  installDebian("mariadb-server");
  const [directory, port] = [temporaryDirectory(), await freePort()];
  const common = ["--no-defaults", `--datadir=${directory}/data`, `--user=${userInfo().username}`];
  execFileSync("mariadb-install-db", [...common, "--auth-root-authentication-method=normal"], { stdio: "ignore" });
  const address = ["--bind-address=127.0.0.1", `--port=${port}`, `--socket=${directory}/socket`];
  await serve("/usr/sbin/mariadbd", [...common, ...address], port);
  const input = `create database shop; create user shop@'127.0.0.1' identified by 'secret';
    grant all on shop.* to shop@'127.0.0.1'; use shop; ${statements}`;
  execFileSync("mariadb", ["--no-defaults", "--user=root", `--socket=${directory}/socket`], { input });
  return `mysql://shop:secret@127.0.0.1:${port}/shop`;
}

/** Returns the URL of an empty database. */
export async function startMongoDb(): Promise<string> {
  const isOnPath = (process.env.PATH ?? "").split(":").some((directory) => existsSync(join(directory, "mongod")));
  const program = isOnPath ? "mongod" : join(installConda("mongodb", "mongodb"), "mongod");
  const port = await freePort();
  await serve(
    program,
    ["--dbpath", temporaryDirectory(), "--bind_ip", "127.0.0.1", "--port", String(port), "--nounixsocket"],
    port,
  );
  return `mongodb://127.0.0.1:${port}/shop`;
}
