/** The errors of the Kubernetes and Spark backends that need no cluster. `npm run stress backends` covers the others. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { VolleyContext, type VolleyOptions } from "volley";
import { freePort } from "../kit/free-port.ts";
import { temporaryDirectory } from "../kit/marker-files.ts";

afterEach(() => vi.unstubAllEnvs());

async function expectFailure(options: VolleyOptions, code: string, message: RegExp): Promise<void> {
  await expect(VolleyContext.create(options)).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
}

it("reports an unreachable Kubernetes and an unknown context", async () => {
  const kubeconfig = join(temporaryDirectory(), "config");
  const clusters = [{ name: "c", cluster: { server: "https://127.0.0.1:1" } }];
  const contexts = [{ name: "main", context: { cluster: "c", user: "u" } }];
  const users = [{ name: "u", user: { token: "t" } }];
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts, users, "current-context": "main" }));
  vi.stubEnv("KUBECONFIG", kubeconfig);
  const port = await freePort();
  await expectFailure({ master: `k8s://https://127.0.0.1:${port}` }, "NO_EXECUTORS", RegExp(`ECONNREFUSED.*:${port}`));
  await expectFailure(
    { master: "k8s", kubernetes: { context: "prod" } },
    "INVALID_OPTION",
    /no context "prod", only main/,
  );
});

it("reports an unreachable Spark master and a missing spark-submit", async () => {
  await expectFailure(
    { master: `spark://127.0.0.1:${await freePort()}` },
    "NO_EXECUTORS",
    /cannot reach a Spark master/,
  );
  await expectFailure({ master: "yarn", spark: { submit: "/no/spark-submit" } }, "NO_EXECUTORS", /set spark.submit/);
});

it("passes yarn and Spark properties to spark-submit, and quotes its output if it fails", async () => {
  const submit = join(temporaryDirectory(), "spark-submit");
  const script = [
    "#!/bin/sh",
    'echo "$1 $2"',
    'case "$*" in *batch*) echo "a value of spark.conf is an argument" ;; esac',
    'while [ "$1" != --properties-file ]; do shift || exit 4; done',
    'grep -e queue -e maxFailures "$2"',
    "exit 3",
  ];
  writeFileSync(submit, script.join("\n"), { mode: 0o755 });
  const conf = { "spark.yarn.queue": "batch", "spark.task.maxFailures": 4 };
  const message = /exit code 3\s+--master yarn\s+spark.yarn.queue=batch\s+spark.task.maxFailures=1$/;
  await expectFailure({ master: "yarn", spark: { submit, conf } }, "NO_EXECUTORS", message);
});
