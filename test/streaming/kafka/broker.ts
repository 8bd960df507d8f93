/**
 * Real Kafka brokers in KRaft mode, one JVM each, and Kafka's own Java clients. The authorizer is on, and the addresses
 * that tests get belong to users without permissions on the cluster. Needs Maven and Java 25.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { Authority } from "../../kit/certificates.ts";
import { freePort } from "../../kit/free-port.ts";
import { installMaven } from "../../kit/install.ts";

export const JAVA_FLAGS = ["-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"];
const ADMIN_LOGIN =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin" user_admin="admin";';

export interface Broker {
  readonly address: string;
  /** Runs a command of `Clients.java`, and resolves with the lines of its answer. */
  run(...command: (string | number)[]): Promise<string[]>;
  /** Sends a signal to the JVM of a node. For SIGTERM and SIGKILL, it resolves when that has exited. */
  signal(node: number, signal: "SIGTERM" | "SIGKILL" | "SIGSTOP" | "SIGCONT"): Promise<void>;
  /** Starts a node again, without waiting for it. */
  start(node: number): void;
  stop(): Promise<void>;
}

const freeAddress = async () => `127.0.0.1:${await freePort()}`;

/** Start it in a hook with a timeout of INSTALL_TIMEOUT_MS. */
export async function startBroker(): Promise<Broker> {
  const [address, admin, controller] = [await freeAddress(), await freeAddress(), await freeAddress()];
  const node = `process.roles=broker,controller\nlisteners=PLAINTEXT://${address},ADMIN://${admin},CONTROLLER://${controller}`;
  return { ...(await startNodes(admin, controller, [node])), address };
}

/** Starts a controller and the brokers 1 and 2. At `secureAddress`, they require SCRAM over TLS. */
export async function startCluster(): Promise<Broker & { readonly secureAddress: string; readonly ca: string }> {
  const authority = new Authority("Kafka");
  const { key, cert } = authority.issue({ names: ["127.0.0.1"] });
  const controller = await freeAddress();
  const pair = async () => [await freeAddress(), await freeAddress()];
  const [plain, secure, admin] = [await pair(), await pair(), await pair()];
  const brokers = plain.map(
    (address, index) => `process.roles=broker
listeners=PLAINTEXT://${address},SASL_SSL://${secure[index]},ADMIN://${admin[index]}
listener.name.sasl_ssl.sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
ssl.keystore.type=PEM
ssl.keystore.key=${key.replaceAll("\n", " ")}
ssl.keystore.certificate.chain=${cert.replaceAll("\n", " ")}
log.initial.task.delay.ms=500
log.retention.check.interval.ms=500`,
  );
  const nodes = [`process.roles=controller\nlisteners=CONTROLLER://${controller}`, ...brokers];
  const cluster = await startNodes(admin.join(), controller, nodes);
  return { ...cluster, address: plain.join(), secureAddress: secure.join(), ca: authority.cert };
}

/** `admin` lists every broker, and the first node is the controller. */
async function startNodes(
  admin: string,
  controller: string,
  nodes: readonly string[],
): Promise<Omit<Broker, "address">> {
  const libraries = installMaven("kafka-4.4", "org.apache.kafka:kafka_2.13:4.4.0");
  const directory = mkdtempSync(join(tmpdir(), "volley-kafka-"));
  const settings = nodes.map((own, id) => {
    const path = join(directory, `${id}.properties`);
    const common = commonSettings(controller, admin.split(",").length);
    writeFileSync(path, `node.id=${id}\nlog.dirs=${join(directory, `data-${id}`)}\n${own}${common}`);
    return path;
  });
  let stderr = "";
  const java = (...args: string[]) => {
    const child = spawn("java", [...JAVA_FLAGS, `-Djava.io.tmpdir=${directory}`, "-cp", libraries, ...args]);
    child.stderr.on("data", (chunk) => {
      stderr += chunk;
    });
    return child;
  };
  const end = async (child: ChildProcess, signal: NodeJS.Signals) => {
    if (child.exitCode === null && child.signalCode === null && child.kill(signal)) await once(child, "exit");
  };
  const clients = java(fileURLToPath(new URL("Clients.java", import.meta.url)), admin, ...settings);
  const output = createInterface({ input: clients.stdout })[Symbol.asyncIterator]();
  const readAnswer = async () => {
    const lines: string[] = [];
    for (let next = await output.next(); next.value !== "done"; next = await output.next()) {
      if (next.done) throw new Error(`Kafka's clients have exited:\n${stderr}`);
      lines.push(next.value);
    }
    return lines;
  };
  const servers: ChildProcess[] = [];
  const cluster: Omit<Broker, "address"> = {
    run(...command) {
      clients.stdin.write(`${command.join(" ")}\n`);
      return readAnswer();
    },
    async signal(node, signal) {
      if (signal === "SIGTERM" || signal === "SIGKILL") await end(servers[node]!, signal);
      else servers[node]!.kill(signal);
    },
    start(node) {
      const server = java("kafka.Kafka", settings[node]!);
      server.stdout.resume();
      servers[node] = server;
    },
    async stop() {
      await Promise.all([clients, ...servers].map((child) => end(child, "SIGKILL")));
      rmSync(directory, { recursive: true });
    },
  };
  try {
    await readAnswer();
    for (const node of nodes.keys()) cluster.start(node);
    await cluster.run("connect");
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

function commonSettings(controller: string, replicas: number): string {
  return `
controller.listener.names=CONTROLLER
controller.quorum.voters=0@${controller}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,ADMIN:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
inter.broker.listener.name=ADMIN
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.mechanism.controller.protocol=PLAIN
listener.name.admin.plain.sasl.jaas.config=${ADMIN_LOGIN}
listener.name.controller.plain.sasl.jaas.config=${ADMIN_LOGIN}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin
log.cleaner.enable=false
# The timestamps of test records are in 1970, so retention would delete them 30 seconds after the start.
log.retention.ms=-1
num.partitions=3
offsets.topic.num.partitions=1
offsets.topic.replication.factor=${replicas}
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=${replicas}
transaction.state.log.min.isr=1
# A restarted broker cannot register again until its session has expired.
broker.session.timeout.ms=${replicas > 1 ? 9000 : 60_000}
`;
}
