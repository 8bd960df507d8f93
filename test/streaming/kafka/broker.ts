/** Real Kafka brokers in KRaft mode, and Kafka's own Java clients. Needs Maven and Java 17. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { Authority } from "../../kit/certificates.ts";
import { freePort } from "../../kit/free-port.ts";
import { installOnce } from "../../kit/install.ts";

const POM = `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>volley</groupId><artifactId>kafka-broker</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.1.1</version></dependency>
  </dependencies>
</project>`;
const INSTALL = `mkdir "$DIR"; printf %s "$1" > "$DIR/pom.xml"
mvn -q -B -f "$DIR/pom.xml" dependency:copy-dependencies -DoutputDirectory="$DIR/libs"`;

export interface Broker {
  readonly address: string;
  /** Runs a command of `Broker.java`, and resolves with the lines of its answer. */
  run(...command: (string | number)[]): Promise<string[]>;
  stop(): Promise<void>;
}

const freeAddress = async () => `127.0.0.1:${await freePort()}`;

/** Start it in a hook with a timeout of INSTALL_TIMEOUT_MS. */
export async function startBroker(): Promise<Broker> {
  const [address, controller] = [await freeAddress(), await freeAddress()];
  const node = `process.roles=broker,controller\nlisteners=PLAINTEXT://${address},CONTROLLER://${controller}`;
  return startNodes(address, controller, [node]);
}

/** Starts a controller and the brokers 1 and 2. At `secureAddress`, they require SCRAM over TLS. */
export async function startCluster(): Promise<Broker & { readonly secureAddress: string; readonly ca: string }> {
  const authority = new Authority("Kafka");
  const { key, cert } = authority.issue({ names: ["127.0.0.1"] });
  const controller = await freeAddress();
  const [plain, secure] = [
    [await freeAddress(), await freeAddress()],
    [await freeAddress(), await freeAddress()],
  ];
  const brokers = plain.map(
    (address, index) => `process.roles=broker
listeners=PLAINTEXT://${address},SASL_SSL://${secure[index]}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
ssl.keystore.type=PEM
ssl.keystore.key=${key.replaceAll("\n", " ")}
ssl.keystore.certificate.chain=${cert.replaceAll("\n", " ")}
log.initial.task.delay.ms=500
log.retention.check.interval.ms=500`,
  );
  const nodes = [`process.roles=controller\nlisteners=CONTROLLER://${controller}`, ...brokers];
  return { ...(await startNodes(plain.join(), controller, nodes)), secureAddress: secure.join(), ca: authority.cert };
}

/** `address` lists every broker, and the first node is the controller. */
async function startNodes(address: string, controller: string, nodes: readonly string[]): Promise<Broker> {
  const libraries = join(installOnce("kafka", INSTALL, POM), "libs", "*");
  const directory = mkdtempSync(join(tmpdir(), "volley-kafka-"));
  const settings = nodes.map((own, id) => {
    const path = join(directory, `${id}.properties`);
    const common = commonSettings(controller, address.split(",").length);
    writeFileSync(path, `node.id=${id}\nlog.dirs=${join(directory, `data-${id}`)}\n${own}${common}`);
    return path;
  });
  const flags = ["-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"];
  const program = fileURLToPath(new URL("Broker.java", import.meta.url));
  const java = spawn("java", [
    ...flags,
    `-Djava.io.tmpdir=${directory}`,
    "-cp",
    libraries,
    program,
    address,
    ...settings,
  ]);
  const exited = once(java, "exit");
  let stderr = "";
  java.stderr.on("data", (chunk) => {
    stderr += chunk;
  });
  const output = createInterface({ input: java.stdout })[Symbol.asyncIterator]();

  const readAnswer = async () => {
    const lines: string[] = [];
    for (let next = await output.next(); next.value !== "done"; next = await output.next()) {
      if (next.done) throw new Error(`The Kafka broker has exited:\n${stderr}`);
      lines.push(next.value);
    }
    return lines;
  };
  await readAnswer();
  return {
    address,
    run(...command) {
      java.stdin.write(`${command.join(" ")}\n`);
      return readAnswer();
    },
    async stop() {
      java.kill("SIGKILL");
      await exited;
      rmSync(directory, { recursive: true });
    },
  };
}

function commonSettings(controller: string, replicas: number): string {
  return `
controller.listener.names=CONTROLLER
controller.quorum.voters=0@${controller}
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
