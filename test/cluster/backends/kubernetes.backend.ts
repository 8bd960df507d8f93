import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { VolleyOptions } from "volley";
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
  const common = { accessModes: ["ReadOnlyMany"], storageClassName: "" };
  return [
    { kind: "PersistentVolume", spec: { ...common, capacity: size, hostPath: { path } } },
    { kind: "PersistentVolumeClaim", spec: { ...common, resources: { requests: size }, volumeName: name } },
  ]
    .map((object) => `---\n${JSON.stringify({ apiVersion: "v1", metadata: { name }, ...object })}\n`)
    .join("");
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
    [{ executorCores: 500 }, /Pending: Unschedulable.*Insufficient cpu/],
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

  it("runs the driver as a Job, whose pod owns the executors", async () => {
    const script = `import { VolleyContext } from "/app/packages/volley/dist/index.js";
      const vc = await VolleyContext.create({ noExecutorsTimeoutMs: ${TIMEOUT_MS} });
      console.log("the sum is", await vc.range(0, 10).sum());
      const metrics = await fetch("http://" + process.env.VOLLEY_DRIVER_HOST + ":9464/metrics");
      console.log(await metrics.text());
      process.kill(process.pid, "SIGKILL");`;
    const scripts = join(system.directory, "scripts");
    mkdirSync(scripts);
    writeFileSync(join(scripts, "main.mjs"), script);
    // The project is mounted instead of being built into an image. The restricted policy allows that only by a claim.
    const mounts = "volumeMounts: [{ name: app, mountPath: /app }, { name: script, mountPath: /script }]";
    const volumes = ["app", "script"].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
    const manifest = readFileSync(join(DEPLOY, "kubernetes/driver-job.yaml"), "utf8")
      .replace("my-project:latest", `node:${Number.parseInt(process.versions.node, 10)}\n          ${mounts}`)
      .replace("main.js", "/script/main.mjs")
      .concat(`      volumes: ${JSON.stringify(volumes)}\n`, claimOf("app", PROJECT), claimOf("script", scripts));
    writeFileSync(join(system.directory, "job.yaml"), manifest);
    await kubectl("apply", "-f", join(system.directory, "job.yaml"));
    await kubectl("wait", "--for", "condition=Failed", "job/volley-driver", `--timeout=${TIMEOUT_MS}ms`);
    expect(await kubectl("logs", "job/volley-driver")).toMatch(/the sum is 45.*volley_jobs_total/s);
    expect(await objects()).not.toEqual([]);
    await kubectl("delete", "job", "volley-driver");
    await expect.poll(objects, POLLING).toEqual([]);
  });
});
