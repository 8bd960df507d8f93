import { readSecretFile } from "@volley/driver/net/shared-secret.js";
import { Command, InvalidArgumentError, Option } from "commander";
import type { MasterOptions } from "volley/cluster";
import { log, serve } from "../daemon.js";
import { advertiseHostOption, advertisePortOption, port, secretFileOption } from "../options.js";

type Flags = Omit<MasterOptions, "secret" | "log"> & { readonly secretFile: string };

export function masterCommand(): Command {
  const store = new Option("--store <store>", "where to keep the state").choices(["file", "raft", "paxos", "etcd"]);
  return new Command("master")
    .description("run a master of a standalone cluster")
    .option("--dir <directory>", "the directory for the state (required, except with etcd)")
    .addOption(secretFileOption().makeOptionMandatory())
    .option("--host <host>", "the address to listen on (default: the one in --peers, or 127.0.0.1)")
    .option("--port <port>", "the port to listen on, or 0 for a free one (default: the one in --peers, or 7177)", port)
    .addOption(advertiseHostOption("the master"))
    .addOption(advertisePortOption())
    .addOption(store.default("file"))
    .option("--id <id>", "raft and paxos: this master's name in --peers")
    .option("--peers <id=host:port,...>", "raft and paxos: the addresses of all masters", parsePeers)
    .option("--etcd <url,...>", "etcd: the client URLs of its members", (text) => text.split(","))
    .option("--ui-port <port>", "the loopback port of the status page (default: a free one)", port)
    .action(run);
}

async function run({ secretFile, ...options }: Flags, command: Command): Promise<void> {
  if (options.dir === undefined && options.store !== "etcd")
    command.error("error: required option '--dir <directory>' not specified");
  const { startMaster } = await import("volley/cluster");
  const master = await startMaster({ ...options, secret: readSecretFile(secretFile), log });
  log(`the status page is at ${master.uiUrl}`);
  await serve(master.address, master);
}

function parsePeers(text: string): Record<string, string> {
  const entries = text.split(",").map((entry) => entry.trim().split("="));
  if (entries.some((entry) => entry.length !== 2 || entry.includes("")))
    throw new InvalidArgumentError("It must have the form a=HOST:PORT,b=HOST:PORT.");
  const peers = Object.fromEntries(entries);
  if (Object.keys(peers).length < entries.length) throw new InvalidArgumentError("Each master needs its own id.");
  return peers;
}
