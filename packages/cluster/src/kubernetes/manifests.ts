/** The Kubernetes objects of an application: one Secret, and one pod per executor, which the Secret owns. */

import type { V1Container, V1OwnerReference, V1Pod, V1Secret } from "@kubernetes/client-node";
import type { BootOptions } from "@volley/driver/cluster/boot-options.js";
import { memoryLimitMiB } from "../memory-limit.js";

export const APPLICATION_LABEL = "volley/application";
export const EXECUTOR_CONTAINER = "executor";
const SECRET_MOUNT = "/etc/volley";
const SCRATCH_MOUNT = "/tmp";
/** The user `node` of the official images. */
const USER = 1000;
const ARCHITECTURE_LABEL = "kubernetes.io/arch";
/** The names that differ between Node and Kubernetes. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386", ppc64: "ppc64le" };

export interface PodSettings {
  readonly applicationId: string;
  readonly cores: number;
  readonly memoryMiB: number;
  readonly decommissionMs: number;
  readonly image: string | undefined;
  readonly serviceAccount: string | undefined;
  readonly template: V1Pod;
}

export function secretName(applicationId: string): string {
  return `volley-${applicationId}`;
}

export function podName(applicationId: string, executorId: string): string {
  return `volley-${applicationId}-executor-${executorId}`;
}

/** The boot script is stored here as well, which keeps it out of every pod's description. */
export function secretManifest(
  applicationId: string,
  files: { secret: string; "boot.cjs": string },
  owner: V1OwnerReference | undefined,
): V1Secret {
  const labels = { [APPLICATION_LABEL]: applicationId };
  const metadata = { name: secretName(applicationId), labels, ownerReferences: owner === undefined ? [] : [owner] };
  return { metadata, immutable: true, stringData: files };
}

/** The template overrides the defaults, which meet the `restricted` Pod Security Standard, but not the essentials. */
export function podManifest(settings: PodSettings, boot: BootOptions, owner: V1OwnerReference): V1Pod {
  const { applicationId, template } = settings;
  const { containers = [], volumes = [], ...spec } = template.spec ?? {};
  const given = containers.find(({ name }) => name === EXECUTOR_CONTAINER) ?? containers[0];
  const serviceAccountName = settings.serviceAccount ?? template.spec?.serviceAccountName;
  const secret = { secretName: secretName(applicationId), defaultMode: 0o440 };
  return {
    metadata: {
      annotations: { ...template.metadata?.annotations },
      name: podName(applicationId, boot.executorId!),
      labels: { ...template.metadata?.labels, [APPLICATION_LABEL]: applicationId, "volley/role": "executor" },
      ownerReferences: [owner],
    },
    spec: {
      automountServiceAccountToken: serviceAccountName !== undefined,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: Math.ceil(settings.decommissionMs / 1000) + 5,
      ...spec,
      nodeSelector: { ...architectureSelector(template), ...template.spec?.nodeSelector },
      ...(serviceAccountName !== undefined && { serviceAccountName }),
      securityContext: {
        runAsNonRoot: template.spec?.securityContext?.runAsUser !== 0,
        runAsUser: USER,
        // Lets that user read the Secret.
        fsGroup: USER,
        seccompProfile: { type: "RuntimeDefault" },
        ...template.spec?.securityContext,
      },
      // The driver replaces executors itself, under a new id.
      restartPolicy: "Never",
      containers: [executorContainer(settings, boot, given), ...containers.filter((other) => other !== given)],
      volumes: [...volumes, { name: "volley-secret", secret }, { name: "volley-scratch", emptyDir: {} }],
    },
  };
}

/** Executors load the native addons of the driver's installation, so they need its processor type. */
function architectureSelector({ spec }: V1Pod): Record<string, string> {
  const terms = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const isChosen = terms.some(({ matchExpressions }) =>
    matchExpressions?.some(({ key }) => key === ARCHITECTURE_LABEL),
  );
  return isChosen ? {} : { [ARCHITECTURE_LABEL]: ARCHITECTURES[process.arch] ?? process.arch };
}

function executorContainer(settings: PodSettings, boot: BootOptions, given: Partial<V1Container> = {}): V1Container {
  const memory = `${memoryLimitMiB(settings.memoryMiB)}Mi`;
  const { volumeMounts = [], resources: { requests, limits } = {} } = given;
  const hasScratch = volumeMounts.some(({ mountPath }) => mountPath === SCRATCH_MOUNT);
  const options: BootOptions = { ...boot, secretFile: `${SECRET_MOUNT}/secret`, dir: SCRATCH_MOUNT };
  return {
    ...given,
    name: EXECUTOR_CONTAINER,
    image: settings.image ?? given.image ?? `node:${process.versions.node.split(".")[0]}`,
    command: [...(given.command ?? ["node"]), `${SECRET_MOUNT}/boot.cjs`],
    // Kubernetes expands $(NAME) in arguments, and reads $$ as $.
    args: [JSON.stringify(options).replaceAll("$", () => "$$")],
    resources: {
      requests: { cpu: limits?.cpu ?? String(settings.cores), memory: limits?.memory ?? memory, ...requests },
      limits: { memory: requests?.memory ?? memory, ...limits },
    },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
      ...given.securityContext,
    },
    // The pod's status then contains the boot script's error message.
    terminationMessagePolicy: "FallbackToLogsOnError",
    volumeMounts: [
      ...volumeMounts,
      { name: "volley-secret", mountPath: SECRET_MOUNT, readOnly: true },
      ...(hasScratch ? [] : [{ name: "volley-scratch", mountPath: SCRATCH_MOUNT }]),
    ],
  };
}
