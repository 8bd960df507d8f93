import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { VolleyOptions } from "volley";
import { signIn, startHistory } from "../../kit/history-server.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { runVolley } from "../../kit/volley-command.ts";
import { clusterContract } from "../contract.js";
import { createContext, measureBackend } from "./measure.ts";
import { DEPLOY, NODE_ADDRESS, POLLING, PROJECT, processesMentioning, System, TIMEOUT_MS } from "./system.ts";

const system = new System("kubernetes");
/** The kubeconfig's default context has only the permissions of rbac.yaml. */
const options = { master: "k8s", executorMemoryMiB: 512 };

async function kubectl(...args: string[]): Promise<string> {
  const env = { ...system.env, KUBECONFIG: join(system.directory, "admin.kubeconfig") };
  return (await promisify(execFile)("kubectl", args, { env })).stdout;
}

async function objects(): Promise<string[]> {
  return (await kubectl("get", "pods,secrets", "-l", "volley/application", "-o", "name")).split("\n").filter(Boolean);
}

/** Returns the YAML documents of a volume with a directory of the node, and of a claim of the same name. */
function claimOf(name: string, path: string): string {
  const size = { storage: "1Gi" };
  const common = { accessModes: ["ReadWriteMany"], storageClassName: "" };
  return [
    { kind: "PersistentVolume", spec: { ...common, capacity: size, hostPath: { path } } },
    { kind: "PersistentVolumeClaim", spec: { ...common, resources: { requests: size }, volumeName: name } },
  ]
    .map((object) => `---\n${JSON.stringify({ apiVersion: "v1", metadata: { name }, ...object })}\n`)
    .join("");
}

/**
 * Applies the shipped Job with this script and name. The project is mounted instead of being built into an image, and
 * the returned directory is mounted at /data. The restricted policy allows that only by a claim.
 */
async function applyJob(name: string, script: string, backoffLimit = 0): Promise<string> {
  const data = join(system.directory, name);
  mkdirSync(data);
  chmodSync(data, 0o777);
  writeFileSync(
    join(data, "main.mjs"),
    `import { VolleyContext } from "/app/packages/volley/dist/index.js";\n${script}`,
  );
  const mounts = `volumeMounts: [{ name: app, mountPath: /app }, { name: ${name}, mountPath: /data }]`;
  const volumes = ["app", name].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const manifest = readFileSync(join(DEPLOY, "kubernetes/driver-job.yaml"), "utf8")
    .replace("name: volley-driver", `name: ${name}`)
    .replace("backoffLimit: 0", `backoffLimit: ${backoffLimit}`)
    .replace("my-project:latest", `node:${Number.parseInt(process.versions.node, 10)}\n          ${mounts}`)
    .replace('--executors, "2", main.js', '--executors, "1", --executor-memory, "512", /data/main.mjs')
    .concat(`      volumes: ${JSON.stringify(volumes)}\n`, claimOf("app", PROJECT), claimOf(name, data));
  writeFileSync(join(system.directory, "job.yaml"), manifest);
  await kubectl("apply", "-f", join(system.directory, "job.yaml"));
  return data;
}

beforeAll(async () => {
  await system.start(["bash", fileURLToPath(new URL("./own-cgroups.sh", import.meta.url))]);
  await kubectl("apply", "-f", join(DEPLOY, "kubernetes/rbac.yaml"));
  await kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted");
  vi.stubEnv("KUBECONFIG", join(system.directory, "kubeconfig"));
});
afterAll(() => system.stop());

clusterContract("Kubernetes", {
  options: () => options,
  leftovers: async (vc) => [...(await objects()), ...processesMentioning(vc.driverAddress)],
  timeoutMs: TIMEOUT_MS / 2,
});

describe("the k8s master", () => {
  it("measures the time to the first row and a warm job", () =>
    measureBackend({ ...options, master: `k8s://https://${NODE_ADDRESS}:443` }));

  it("replaces a deleted pod, and keeps the secret out of the pods' descriptions", async () => {
    await using vc = await createContext({ ...options, executors: 1 });
    const numbers = vc.range(0, 100).cache();
    expect(await numbers.sum()).toBe(4950);
    const encoded = await kubectl("get", "secret", `volley-${vc.applicationId}`, "-o", "jsonpath={.data.secret}");
    expect(await kubectl("get", "pods", "-o", "yaml")).not.toContain(atob(encoded));
    await kubectl("delete", "pod", `volley-${vc.applicationId}-executor-0`);
    expect(await numbers.sum()).toBe(4950);
  });

  it.each<[VolleyOptions, RegExp]>([
    [{ kubernetes: { image: "localhost:1/missing:1" } }, /Pending: (ErrImagePull|ImagePullBackOff).*missing:1/],
    [{ executorCores: 500, executorMemoryMiB: 50_000 }, /Pending: Unschedulable.*Insufficient cpu/],
    [{ kubernetes: { image: "pause:1" } }, /"node": executable file not found/],
  ])("explains why no executor starts with %j", async (change, reason) => {
    const quiet = { executors: 1, noExecutorsTimeoutMs: 40_000, logLevel: "silent" } as const;
    await using vc = await createContext({ ...options, ...quiet, ...change });
    const failure = { code: "NO_EXECUTORS", message: expect.stringMatching(reason) };
    await expect(vc.range(0, 10).count()).rejects.toMatchObject(failure);
    await vc.stop();
    await expect.poll(objects, POLLING).toEqual([]);
  });

  it.each<[NonNullable<VolleyOptions["kubernetes"]>, string, RegExp]>([
    [{ context: "stranger" }, "UNAUTHORIZED", /cannot list resource "pods".*rbac\.yaml/],
    [{ context: "admin", namespace: "missing" }, "INVALID_OPTION", /"missing" not found/],
    [{ podTemplate: { spec: { dnsPolicy: "Sometimes" } } }, "INVALID_OPTION", /dnsPolicy/],
  ])("rejects %j at once", async (kubernetes, code, reason) => {
    const failure = { code, message: expect.stringMatching(reason) };
    await expect(createContext({ ...options, kubernetes })).rejects.toMatchObject(failure);
    expect(await objects()).toEqual([]);
  });

  it("removes everything when the script ends with an uncaught error", async () => {
    const script = join(system.directory, "throws.mjs");
    writeFileSync(
      script,
      `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
      const vc = await VolleyContext.create({ noExecutorsTimeoutMs: ${TIMEOUT_MS} });
      throw new Error("the sum is " + (await vc.range(0, 10).sum()));`,
    );
    const result = await runVolley(["submit", "--master", "k8s", "--executors", "1", script]);
    expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining("the sum is 45") });
    await expect.poll(objects, POLLING).toEqual([]);
  });

  it("withdraws pending pods when the load is gone", async () => {
    const dynamicAllocation = { maxExecutors: 3, idleTimeoutMs: 1_000 };
    const tooLarge = { executors: 1, executorCores: 500, executorMemoryMiB: 50_000, logLevel: "silent" } as const;
    await using vc = await createContext({ ...options, ...tooLarge, dynamicAllocation });
    const pods = async () => (await objects()).filter((name) => name.startsWith("pod/"));
    const job = vc
      .range(0, 2_000, 1, 2_000)
      .count()
      .catch((error: { code: string }) => error.code);
    await expect.poll(pods, POLLING).toHaveLength(3);
    vc.cancelAllJobs();
    expect(await job).toBe("CANCELLED");
    await expect.poll(pods, POLLING).toEqual([]);
  });

  it("replaces a pod that never starts", async () => {
    const kubernetes = { image: "localhost:1/missing:1", podStartTimeoutMs: 3_000 };
    await using vc = await createContext({ ...options, executors: 1, kubernetes, logLevel: "silent" });
    await expect.poll(objects, POLLING).toContain(`pod/volley-${vc.applicationId}-executor-1`);
    await expect.poll(objects, POLLING).not.toContain(`pod/volley-${vc.applicationId}-executor-0`);
  });

  it("runs the driver as a Job, whose pod owns the executors", async () => {
    await applyJob(
      "owner",
      `const vc = await VolleyContext.create();
      console.log("the sum is", await vc.range(0, 10).sum());
      const metrics = await fetch("http://" + process.env.VOLLEY_DRIVER_HOST + ":9464/metrics");
      console.log(await metrics.text());
      process.kill(process.pid, "SIGKILL");`,
    );
    await kubectl("wait", "--for", "condition=Failed", "job/owner", `--timeout=${TIMEOUT_MS}ms`);
    expect(await kubectl("logs", "job/owner")).toMatch(/the sum is 45.*volley_jobs_total/s);
    expect(await objects()).not.toEqual([]);
    await kubectl("delete", "job", "owner");
    await expect.poll(objects, POLLING).toEqual([]);
  });

  it("the shipped CronJob continues after a killed driver, and appends its rows once", async () => {
    const data = join(system.directory, "nightly");
    mkdirSync(data);
    chmodSync(data, 0o777);
    writeFileSync(
      join(data, "main.mjs"),
      `import { existsSync, readdirSync, writeFileSync } from "node:fs";
      import { VolleyContext } from "/app/packages/volley/dist/index.js";
      const vc = await VolleyContext.create();
      const isFirst = !existsSync("/data/started");
      writeFileSync("/data/started", "");
      const dieHalfway = () => readdirSync("/data/scores", { recursive: true }).some((name) => name.endsWith("/part-00010")) && process.kill(process.pid, "SIGKILL");
      if (isFirst) vc.addListener({ onTaskEnd: dieHalfway });
      const scores = await vc.range(0, 1000, 1, 40).map((id) => ({ id })).durable("/data/scores");
      await scores.saveAsDeltaTable("/data/table", { mode: "append", idempotencyKey: "night" });
      console.log("the table has", await vc.deltaTable("/data/table").count(), "rows");
      await vc.stop();`,
    );
    const claims = ["app", "nightly"].map((name) => `{ name: ${name}, persistentVolumeClaim: { claimName: ${name} } }`);
    const mounts = ["{ name: app, mountPath: /app }", "{ name: nightly, mountPath: /data }"];
    const manifest = readFileSync(join(DEPLOY, "kubernetes/cron-job.yaml"), "utf8")
      .replace("my-project:latest", `node:${Number.parseInt(process.versions.node, 10)}`)
      .replace('--executors, "20", main.js', '--executors, "1", --executor-memory, "512", /data/main.mjs')
      .replace("s3://my-bucket/volley-logs", "/data/logs")
      .replace("10Gi", "10Mi")
      .replace(
        /^( +- ).*mountPath.*\n/m,
        (line, indent) => line + mounts.map((mount) => `${indent}${mount}\n`).join(""),
      )
      .concat(...claims.map((claim) => `            - ${claim}\n`), claimOf("app", PROJECT), claimOf("nightly", data));
    writeFileSync(join(system.directory, "cron-job.yaml"), manifest);
    await kubectl("label", "nodes", "--all", "karpenter.sh/capacity-type=spot");
    await kubectl("apply", "-f", join(system.directory, "cron-job.yaml"));
    await kubectl("create", "job", "tonight", "--from=cronjob/volley-nightly");
    await kubectl("wait", "--for", "condition=Complete", "job/tonight", `--timeout=${TIMEOUT_MS}ms`);
    const log = await kubectl("logs", "-l", "job-name=tonight", "--tail=-1");
    expect(log).toMatch(/Z warn durable .* reuses [1-3]\d of 40 partitions .* from an earlier run/);
    expect(log).toContain("the table has 1000 rows");
    await kubectl("delete", "cronjob/volley-nightly", "job/tonight", "--ignore-not-found");
    await expect.poll(objects, POLLING).toEqual([]);
  });

  it("a Job that is killed at random moments of a save is completed by its retry", async () => {
    const data = await applyJob(
      "retried",
      `import { readdirSync, statSync, writeFileSync } from "node:fs";
      import { hostname } from "node:os";
      writeFileSync("/data/attempt-" + hostname(), "");
      const attempt = readdirSync("/data").filter((name) => name.startsWith("attempt-")).length;
      const vc = await VolleyContext.create({ eventLogDir: "/data/logs", appName: "attempt " + attempt });
      await vc.range(0, 1).count();
      while (!readdirSync("/data/logs").some((name) => name.startsWith(vc.applicationId) && statSync("/data/logs/" + name).size > 0))
        await new Promise((resolve) => setTimeout(resolve, 50));
      // The first driver dies while tasks write, and the second at about the time of its commit.
      let tasksLeft = attempt === 1 ? 1 + Math.floor(Math.random() * 19) : 20;
      const die = () => process.kill(process.pid, "SIGKILL");
      if (attempt < 3) vc.addListener({ onTaskEnd: () => --tasksLeft === 0 && setTimeout(die, Math.random() * 20) });
      await vc.range(0, 1000, 1, 20).saveAsTextFile("/data/table", { mode: attempt === 1 ? "errorIfExists" : "overwrite" });
      if (attempt < 3) die();
      await vc.stop();`,
      2,
    );
    const attempts = () => readdirSync(data).filter((name) => name.startsWith("attempt-"));
    // The second driver waits out the first one's lease in real time. The third finds an older one.
    await expect.poll(attempts, { ...POLLING, timeout: 450_000 }).toHaveLength(3);
    for (const name of readdirSync(data).filter((name) => name.startsWith(".table")))
      utimesSync(join(data, name), 0, 0);
    await kubectl("wait", "--for", "condition=Complete", "job/retried", `--timeout=${TIMEOUT_MS}ms`);

    const parts = readdirSync(join(data, "table")).filter((name) => name !== "_SUCCESS");
    const rows = parts.flatMap((name) =>
      readFileSync(join(data, "table", name), "utf8")
        .trim()
        .split("\n"),
    );
    expect(rows.map(Number)).toEqual(Array.from({ length: 1000 }, (_, index) => index));
    const get = await signIn(await startHistory([join(data, "logs")]));
    const logs = (await (await get("logs")).json()) as { appName: string }[];
    expect(logs.map(({ appName }) => appName)).toEqual(["attempt 3", "attempt 2", "attempt 1"]);
    await kubectl("delete", "job", "retried");
    await expect.poll(objects, POLLING).toEqual([]);
  });
});
