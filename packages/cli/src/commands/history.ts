import { requireAllowedHosts } from "@volley/driver/net/allowed-hosts.js";
import { readSecretFile } from "@volley/driver/net/shared-secret.js";
import { serveHistory } from "@volley/driver/ui/history.js";
import { Command, InvalidArgumentError } from "commander";

/** The port of Spark's history server. */
const DEFAULT_PORT = 18_080;

interface Flags {
  readonly port: number;
  readonly host: string;
  readonly allowedHosts?: string[];
  readonly secretFile?: string;
}

export function historyCommand(): Command {
  return new Command("history")
    .description("serve the web UI for the event logs of finished runs")
    .argument("<directory>", "the directory or URL that the runs used as eventLogDir")
    .option("--port <port>", "the port to listen on; 0 picks a free one", parsePort, DEFAULT_PORT)
    .option("--host <host>", "the address to listen on", "127.0.0.1")
    .option("--allowed-hosts <names>", "the host names of a proxy, separated by commas", (text) => text.split(","))
    .option("--secret-file <file>", "a file with a bearer token that grants access, for a proxy to send")
    .action(async (directory: string, { secretFile, ...address }: Flags) => {
      requireAllowedHosts(address.host, address.allowedHosts, "--host", "--allowed-hosts");
      const token = secretFile === undefined ? undefined : readSecretFile(secretFile);
      const server = await serveHistory(directory, { ...address, token });
      const stopped = untilSignal();
      console.log(`Open ${server.link()}\nEach link signs in one browser. Press Ctrl-C to stop.`);
      server.onSignIn(() => console.log(`For another browser: ${server.link()}`));
      await stopped;
      await server.close();
    });
}

function parsePort(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > 65_535) throw new InvalidArgumentError("Use an integer from 0 to 65535.");
  return Number(text);
}

/** Keeps the process alive until SIGINT or SIGTERM, which the server's sockets do not. */
async function untilSignal(): Promise<void> {
  const keepAlive = setInterval(() => undefined, 2 ** 30);
  await new Promise((resolve) => process.once("SIGINT", resolve).once("SIGTERM", resolve));
  clearInterval(keepAlive);
}
