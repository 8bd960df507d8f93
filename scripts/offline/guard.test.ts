import { execFile } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { requireNoRefusals } from "./environment.mjs";

/** Fails the test before it uses an outside address, if the guard is not there to refuse it. */
const REQUIRE_GUARD = `if (!require("net")[Symbol.for("volley.tests.networkGuard")]) throw new Error("no guard");`;

async function runNode(source: string): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", source], { env: {} });
  return stdout.trim();
}

it.each(["192.0.2.1", "[2001:db8::1]", "example.com"])(
  "refuses %s in a child with an empty environment",
  async (host) => {
    const source = `${REQUIRE_GUARD} fetch("http://${host}:81").catch((error) => console.log(error.cause.code))`;
    expect(await runNode(source)).toBe("ENETUNREACH");
    expect(requireNoRefusals).toThrow("which is not on this machine");
  },
);

it("refuses a connection of a worker thread, even if its error is ignored", async () => {
  const inThread = `${REQUIRE_GUARD} require("net").connect(81, "192.0.2.1").on("error", () => {})`;
  await runNode(`new (require("worker_threads").Worker)(${JSON.stringify(inThread)}, { eval: true, execArgv: [] })`);
  expect(requireNoRefusals).toThrow("192.0.2.1:81");
});

it("allows loopback, by address and by name", async () => {
  const server = createServer((socket) => socket.end()).listen(0);
  await once(server, "listening");
  const { port } = server.address() as { port: number };
  // macOS has only one loopback address.
  const address = process.platform === "darwin" ? "127.0.0.1" : "127.0.0.2";
  for (const host of [address, "localhost"]) await once(connect(port, host).resume(), "end");
  server.close();
  expect(requireNoRefusals).not.toThrow();
});

it("guards the process of the tests, and switches off the lookups of the cloud SDKs", async () => {
  expect(Symbol.for("volley.tests.networkGuard") in (await import("node:net")).default).toBe(true);
  expect(process.env).toMatchObject({ AWS_EC2_METADATA_DISABLED: "true", METADATA_SERVER_DETECTION: "none" });
  // A known project keeps Google's SDK from running `gcloud`, which the guard cannot see.
  expect(process.env).toHaveProperty("GOOGLE_CLOUD_PROJECT");
});
