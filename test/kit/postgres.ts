/** A real PostgreSQL server. Start it in a hook with a timeout of INSTALL_TIMEOUT_MS. */
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { freePort } from "./free-port.ts";
import { installConda, installDebian } from "./install.ts";

const VERSIONS = "/usr/lib/postgresql";

export interface Postgres {
  /** A connection URL of the superuser, including the password. */
  readonly url: string;
  readonly password: string;
  /** Runs SQL with psql and returns its output: one line per row, with `|` between the values. */
  sql(text: string): Promise<string>;
  /** Crashes the server, and starts it again once `whileDown` has settled. */
  restart(whileDown: () => Promise<unknown>): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts an empty database on a loopback port, with password authentication. `options` are arguments of the server. It is
 * Debian's, unless a major `version` is asked for.
 */
export async function startPostgres(options = "", version?: number): Promise<Postgres> {
  installDebian("postgresql");
  let programs = join(VERSIONS, String(Math.max(...readdirSync(VERSIONS).map(Number))), "bin");
  const user = serverUser();
  // Another user cannot enter the private temporary directory of the test run.
  const directory = mkdtempSync(join(user === undefined ? tmpdir() : "/tmp", "volley-postgres-"));
  if (user !== undefined) chownSync(directory, user.uid, user.gid);
  if (version !== undefined) {
    // Nor can it enter the directory of the tests' tools, so the packages are linked here once they are in the cache.
    installConda(`postgresql-${version}`, `postgresql=${version}`);
    const channel = ["--offline", "--override-channels", "-c", "conda-forge"];
    execFileSync("micromamba", ["create", "-yq", "-p", join(directory, "server"), ...channel, `postgresql=${version}`]);
    programs = join(directory, "server/bin");
  }
  const run = (program: string, ...args: string[]) =>
    promisify(execFile)(join(programs, program), args, { ...user, cwd: directory, maxBuffer: 1 << 28 });

  const password = "pg-secret-7b31d0";
  const port = await freePort();
  writeFileSync(join(directory, "password"), password, { mode: 0o644 });
  await run(
    "initdb",
    "-N",
    "-D",
    "data",
    "-U",
    "volley",
    "--pwfile=password",
    "-A",
    "scram-sha-256",
    "-E",
    "UTF8",
    "--no-locale",
  );
  const settings = `-p ${port} -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off ${options}`;
  const start = () => run("pg_ctl", "-w", "-D", "data", "-l", "log", "-o", settings, "start");
  const crash = () => run("pg_ctl", "-w", "-D", "data", "-m", "immediate", "stop");
  await start();
  const url = `postgres://volley:${password}@127.0.0.1:${port}/postgres`;
  return {
    url,
    password,
    sql: async (text) => (await run("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-c", text, url)).stdout.trimEnd(),
    async restart(whileDown) {
      await crash();
      await whileDown().finally(start);
    },
    async stop() {
      await crash();
      rmSync(directory, { recursive: true });
    },
  };
}

/** Starts PgBouncer in transaction mode in front of a server. */
export async function startPgBouncer(server: Postgres): Promise<Pick<Postgres, "url" | "stop">> {
  installDebian("pgbouncer");
  const user = serverUser();
  const directory = mkdtempSync(join(user === undefined ? tmpdir() : "/tmp", "volley-pgbouncer-"));
  if (user !== undefined) chownSync(directory, user.uid, user.gid);
  const url = new URL(server.url);
  const port = await freePort();
  const settings = `[databases]
postgres = host=127.0.0.1 port=${url.port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = users
pool_mode = transaction
`;
  writeFileSync(join(directory, "settings.ini"), settings, { mode: 0o644 });
  writeFileSync(join(directory, "users"), `"volley" "${server.password}"\n`, { mode: 0o644 });
  const child = spawn("/usr/sbin/pgbouncer", ["settings.ini"], { ...user, cwd: directory });
  const exited = once(child, "exit");
  for await (const line of createInterface({ input: child.stderr })) if (line.includes("process up")) break;
  child.stderr.resume();
  url.port = String(port);
  return {
    url: url.href,
    async stop() {
      child.kill("SIGKILL");
      await exited;
      rmSync(directory, { recursive: true });
    },
  };
}

/** PostgreSQL refuses to run as root. */
function serverUser(): { uid: number; gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string) => Number(execFileSync("id", [flag, "postgres"], { encoding: "utf8" }));
  return { uid: id("-u"), gid: id("-g") };
}
