/** Options and argument parsers that several subcommands share. A parser's error counts as wrong usage. */

import { readSecretFile } from "@volley/driver/net/shared-secret.js";
import { InvalidArgumentError, Option } from "commander";

export function secretFileOption(): Option {
  return new Option("--secret-file <file>", "the file with the cluster's secret").env("VOLLEY_SECRET_FILE");
}

/** Without it, the context reads VOLLEY_MASTER. */
export function masterOption(): Option {
  return new Option("--master <url>", "where the executors run (default: VOLLEY_MASTER, or local[*])");
}

export function standaloneMasterOption(): Option {
  return new Option("--master <url>", "volley://host:port[,host2:port2]").env("VOLLEY_MASTER").makeOptionMandatory();
}

export interface ConnectionFlags {
  readonly master: string;
  readonly secretFile: string;
}

export function connectionOf({ master, secretFile }: ConnectionFlags): { master: string; secret: string } {
  return { master, secret: readSecretFile(secretFile) };
}

export function positiveInteger(text: string): number {
  if (/^[1-9]\d{0,7}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("It must be a positive integer.");
}

export function port(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError("It must be a port from 0 to 65535.");
}

/** `what` is the process or processes that others connect to. */
export function advertiseHostOption(what: string): Option {
  return new Option("--advertise-host <host>", `behind a NAT: the host at which others reach ${what}`);
}

export function advertisePortOption(): Option {
  return new Option("--advertise-port <port>", "behind a NAT: the port that is translated to --port").argParser(
    (text) => {
      if (port(text) > 0) return Number(text);
      throw new InvalidArgumentError("It must be a port from 1 to 65535.");
    },
  );
}
