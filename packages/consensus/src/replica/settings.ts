/** Validation of the options in `options.ts`. */

import { resolve } from "node:path";
import { INT32_MAX } from "@volley/engine/lib/math/int32.js";
import * as z from "zod";
import { volleyError } from "../errors.js";
import type { ReadOptions, RequestOptions } from "./options.js";
import type { StateMachine } from "./state-machine.js";
import { type Security, securityOf, urlProblem } from "./transport/security.js";

/** Node's timers cannot wait longer. */
const MAX_TIMER_MS = INT32_MAX;

const Timeout = z.custom<number>(
  (ms) => typeof ms === "number" && ms > 0 && (ms <= MAX_TIMER_MS || ms === Number.POSITIVE_INFINITY),
  `expected a positive number of milliseconds up to ${MAX_TIMER_MS}, or Infinity`,
);
const NO_SECRET = "expected a non-empty string that all replicas share";

const Options = z.strictObject({
  id: z.string().min(1),
  peers: z.record(z.string().min(1), z.string()),
  dir: z.string().min(1),
  secret: z.string(NO_SECRET).min(1, NO_SECRET),
  stateMachine: z
    .custom<StateMachine<unknown, unknown, unknown>>((value) => {
      const { initial, apply } = Object(value);
      return typeof initial === "function" && typeof apply === "function";
    }, "expected an object with the functions initial and apply")
    .refine(
      (machine) => z.int().min(1).optional().safeParse(Object(machine).version).success,
      "expected its version to be a positive integer",
    ),
  protocol: z.enum(["raft", "paxos"]).default("raft"),
  join: z.boolean().default(false),
  snapshotEvery: z.int().positive().default(10_000),
  timeoutMs: Timeout.default(30_000),
  electionTimeoutMs: z.number().min(10).max(MAX_TIMER_MS).default(500),
  tls: z
    .union(
      [
        z.strictObject({ key: z.string(), cert: z.string(), ca: z.string() }),
        z.strictObject({ psk: z.string().regex(/^[0-9a-f]{64}$/i, "expected 64 hexadecimal digits") }),
      ],
      "expected { key, cert, ca } or { psk }",
    )
    .optional(),
  listen: z.boolean().default(true),
  insecure: z.boolean().default(false),
});

const Request = z.strictObject({ signal: z.instanceof(AbortSignal).optional(), timeoutMs: Timeout.optional() });
const Read = Request.extend({ stale: z.boolean().optional() });

/** Validated options with their defaults. */
export interface Settings extends Omit<z.output<typeof Options>, "peers" | "secret" | "tls" | "insecure"> {
  readonly peers: ReadonlyMap<string, string>;
  readonly security: Security;
}

/** Throws INVALID_OPTION. */
export function settingsOf(options: unknown): Settings {
  const { secret, tls, insecure, ...parsed } = parse(Options, options);
  const security = securityOf(secret, tls, insecure);
  const peers = new Map<string, string>();
  for (const [id, url] of Object.entries(parsed.peers)) {
    const problem = urlProblem(url, security);
    if (problem !== undefined) throw invalid(`peers.${id}`, problem);
    const { origin } = new URL(url);
    if ([...peers.values()].includes(origin)) throw invalid("peers", `two replicas have the URL ${url}`);
    peers.set(id, origin);
  }
  if (!peers.has(parsed.id)) throw invalid("peers", `it needs an entry for this replica, "${parsed.id}"`);
  if (parsed.join && parsed.protocol === "paxos") throw invalid("join", "a Paxos cluster has fixed members; use Raft");
  return { ...parsed, dir: resolve(parsed.dir), peers, security };
}

export function checkRequestOptions(options: unknown): RequestOptions {
  return parse(Request, options);
}

export function checkReadOptions(options: unknown): ReadOptions {
  return parse(Read, options);
}

function parse<T>(schema: z.ZodType<T>, options: unknown): T {
  const result = schema.safeParse(options);
  if (result.success) return result.data;
  const { path, message } = result.error.issues[0]!;
  if (path.length === 0) throw volleyError("INVALID_OPTION", `the options are not valid: ${message}`);
  throw invalid(path.join("."), message);
}

function invalid(option: string, problem: string): Error {
  return volleyError("INVALID_OPTION", `the option ${option} is not valid: ${problem}`);
}
