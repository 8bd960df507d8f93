/** A connection to PostgreSQL, on the driver or in a task. Its failures are VolleyErrors without the password. */

import type { Client, ClientConfig, QueryArrayResult } from "pg";
import { TaskContext, VolleyError } from "volley";
import { requirePeer } from "volley/extend";
import { invalid } from "./options.js";

const CONNECT_TIMEOUT_MS = 20_000;
/** Load balancers and NAT gateways drop a connection after a few idle minutes, and the first probe is by default after two hours. */
const KEEP_ALIVE_DELAY_MS = 60_000;
/** The message of `pg` for a server that answers the request for TLS with "N". Its error has no code. */
const TLS_DECLINED = "The server does not support SSL connections";
/** The SQLSTATE with which pg_hba.conf rejects a connection, as a line `hostnossl` does one with TLS. */
const NO_MATCHING_RULE = "28000";
/** The violations of NOT NULL and CHECK, whose detail is "Failing row contains (...)". */
const QUOTES_ROW = ["23502", "23514"];
/** After a failover, the address of the primary may lead to a replica for a while, which refuses writes with this SQLSTATE. */
const READ_ONLY_TRANSACTION = "25006";
/** PgBouncer reports a wrong user or password as a protocol violation, as it does a server that is down. */
const POOLER_REFUSAL = /^(?:(?:SASL|password) authentication failed|no such user)/;

/** These make the text of values independent of the server's and the role's settings. */
const TRANSACTION_SETTINGS = [
  "TimeZone = 'UTC'",
  "DateStyle = 'ISO'",
  "extra_float_digits = 3",
  "bytea_output = 'hex'",
  "standard_conforming_strings = on",
  // A task keeps its transaction open while the user's functions run.
  "idle_in_transaction_session_timeout = 0",
];
/** For the same reason. The setting exists since PostgreSQL 17. */
const LIFT_TRANSACTION_TIMEOUT =
  "SELECT set_config('transaction_timeout', '0', true) WHERE current_setting('transaction_timeout', true) IS NOT NULL";

/** OpenSSL's and Node's codes for a certificate that cannot be trusted. */
const UNTRUSTED_CERTIFICATE = /SELF_SIGNED_CERT|UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)|ERR_TLS_CERT_ALTNAME/;
const CERTIFICATE_ADVICE =
  "Unlike psql, sslmode=require verifies the server. Add sslrootcert=<file of its certificate authority> to the URL, or " +
  "encrypt without verifying with sslmode=no-verify";

export type TextRow = (string | null)[];

interface Peers {
  pg: typeof import("pg");
  "pg-copy-streams": typeof import("pg-copy-streams");
}

export function loadPeer<Name extends keyof Peers>(name: Name): Peers[Name] {
  return requirePeer(name, "volley/postgres", "pg pg-copy-streams");
}

export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

export class Connection {
  readonly client: Client;
  /** Whether errors leave out the row that breaks a constraint. The server lists its values without their names. */
  hidesRows = false;
  /** What the connection is for, such as `read table "orders"`. Error messages start with it. */
  readonly #purpose: string;
  /** Whether Volley itself has made the transaction read-only. */
  #isReadOnly = false;
  /** The server's reason for ending the connection while it was idle. */
  #endReason: ServerError | undefined;

  private constructor(client: Client, purpose: string) {
    this.client = client;
    this.#purpose = purpose;
    // The next query reports that an idle connection was lost. Without a listener, the event would end the process.
    client.on("error", (error: ServerError) => {
      if (error.severity !== undefined) this.#endReason ??= error;
    });
  }

  /** Without a stated mode, it behaves like libpq's default `sslmode=prefer`. In `pg`, that mode requires verified TLS. */
  static async open(url: string, purpose: string): Promise<Connection> {
    const asStated = new Connection(createClient(url), purpose);
    const isStated = /[?&]ssl\w*=/.test(url) || Boolean(process.env.PGSSLMODE);
    if (!isStated && !asStated.client.host.startsWith("/")) {
      const encrypted = new Connection(createClient(url, { ssl: { rejectUnauthorized: false } }), purpose);
      const error = await encrypted.#connect();
      if (error === undefined) return encrypted;
      if (error.message !== TLS_DECLINED && error.code !== NO_MATCHING_RULE) throw encrypted.convertError(error);
    }
    const error = await asStated.#connect();
    if (error !== undefined) throw asStated.convertError(error);
    return asStated;
  }

  /** Returns the failure, if there is one. */
  async #connect(): Promise<ServerError | undefined> {
    try {
      await this.client.connect();
      return undefined;
    } catch (error) {
      await this.close();
      return error as ServerError;
    }
  }

  /** Opens a connection and a transaction that end with the running task. A cancellation also stops the statement. */
  static async openForTask(url: string, purpose: string, begin: string): Promise<Connection> {
    const task = TaskContext.get() as TaskContext;
    const connection = await Connection.open(url, purpose);
    task.addTaskCompletionListener(() => connection.close());
    await connection.begin(begin);
    const [running] = await connection.query<[Transaction]>("SELECT pg_backend_pid() AS pid, now()::text AS start");
    // If this fails, the server stops the statement when it notices that the connection is closed.
    const cancel = () => void cancelStatement(url, running).catch(() => connection.close());
    task.signal.throwIfAborted();
    task.signal.addEventListener("abort", cancel);
    task.addTaskCompletionListener(() => task.signal.removeEventListener("abort", cancel));
    return connection;
  }

  /** Starts a transaction with the given BEGIN statement. */
  async begin(statement: string): Promise<void> {
    this.#isReadOnly = statement.includes("READ ONLY");
    const settings = TRANSACTION_SETTINGS.map((setting) => `SET LOCAL ${setting}`);
    await this.query([statement, ...settings, LIFT_TRANSACTION_TIMEOUT].join("; "));
  }

  /** With `values`, even an empty list, the text must be a single statement. */
  async query<Rows extends unknown[]>(text: string, values?: readonly unknown[]): Promise<Rows> {
    const query = values === undefined ? { text } : { text, values: [...values], queryMode: "extended" };
    try {
      return (await this.client.query(query)).rows as Rows;
    } catch (error) {
      throw this.convertError(error);
    }
  }

  /** Returns the rows of one statement as arrays of the server's text, with their fields. */
  async queryText(text: string): Promise<QueryArrayResult<TextRow>> {
    try {
      return await this.client.query<TextRow>({ text, rowMode: "array", types: { getTypeParser: () => String } });
    } catch (error) {
      throw this.convertError(error);
    }
  }

  /** Rolls back an open transaction. It can be called more than once. */
  close(): Promise<void> {
    return this.client.end();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  convertError(error: unknown): VolleyError {
    if (VolleyError.is(error)) return error;
    const { message, code = "", severity, detail, hint, where } = this.#endReason ?? (error as ServerError);
    const { host, port } = this.client;
    // Only the server's errors have a severity. An AggregateError from connecting has no message.
    const reason = severity === undefined ? `${message || code} (${host}:${port})` : `${message} (SQLSTATE ${code})`;
    const column = /^COPY .*?, (column .*)/s.exec(where ?? "")?.[1];
    const shownDetail = this.hidesRows && QUOTES_ROW.includes(code) ? undefined : detail;
    const text = [`cannot ${this.#purpose}: ${reason}`, column, shownDetail, hint].filter(Boolean).join("; ");
    if (UNTRUSTED_CERTIFICATE.test(code)) return new VolleyError("UNAUTHORIZED", `${text}. ${CERTIFICATE_ADVICE}`);
    if (code === READ_ONLY_TRANSACTION && !this.#isReadOnly) return new VolleyError("POSTGRES_UNAVAILABLE", text);
    if (code === "08P01" && POOLER_REFUSAL.test(message)) return new VolleyError("UNAUTHORIZED", text);
    if (severity !== undefined) return new VolleyError(codeOfSqlState(code), text);
    return new VolleyError(message.startsWith("SASL") ? "UNAUTHORIZED" : "POSTGRES_UNAVAILABLE", text);
  }
}

interface ServerError extends Error, Partial<Record<"code" | "severity" | "detail" | "hint" | "where", string>> {}

/** See "PostgreSQL Error Codes" in the PostgreSQL manual. */
function codeOfSqlState(state: string): VolleyError["code"] {
  if (/^(28|42501)/.test(state)) return "UNAUTHORIZED";
  if (/^(42P01|3D000|3F000)/.test(state)) return "POSTGRES_TABLE_NOT_FOUND";
  // 54000 is a value that exceeds a limit, such as that of an entry of an index.
  if (/^(2[23]|54000)/.test(state)) return "INVALID_DATA";
  return /^(08|40|53|57P|58)/.test(state) ? "POSTGRES_UNAVAILABLE" : "POSTGRES_QUERY_FAILED";
}

function createClient(connectionString: string, tls: Pick<ClientConfig, "ssl"> = {}): Client {
  const { Client } = loadPeer("pg");
  try {
    const timeouts = {
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      keepAlive: true,
      keepAliveInitialDelayMillis: KEEP_ALIVE_DELAY_MS,
    };
    return new Client({ connectionString, fallback_application_name: "volley", ...timeouts, ...tls });
  } catch (error) {
    // The parser's error can contain the URL. Other errors are about a certificate file that the URL names.
    const { syscall, message } = error as NodeJS.ErrnoException;
    const reason = syscall === undefined ? "percent-encode special characters in the user and the password" : message;
    throw invalid(`the PostgreSQL URL is not valid: ${reason}`);
  }
}

/** Behind a pooler, the process may have gone on to another client's transaction, which has another start. */
interface Transaction {
  readonly pid: number;
  readonly start: string;
}

async function cancelStatement(url: string, { pid, start }: Transaction): Promise<void> {
  await using connection = await Connection.open(url, "cancel a statement");
  await connection.query("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE pid = $1 AND xact_start = $2", [
    pid,
    start,
  ]);
}
