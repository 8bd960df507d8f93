import { readFileSync } from "node:fs";
import type { V1Pod } from "@kubernetes/client-node";
import { VolleyError } from "@volley/engine/lib/errors.js";
import * as z from "zod";

const Container = z.looseObject({
  command: z.array(z.string()).optional(),
  volumeMounts: z.array(z.looseObject({})).optional(),
  resources: z.looseObject({}).optional(),
});

/** Checks only the parts that `podManifest` merges. The API server checks the rest. */
const Template = z.strictObject({
  apiVersion: z.string().optional(),
  kind: z.literal("Pod").optional(),
  metadata: z.looseObject({}).optional(),
  spec: z
    .looseObject({ containers: z.array(Container).optional(), volumes: z.array(z.unknown()).optional() })
    .optional(),
});

/** Returns the `podTemplate` option as a pod. A string is the path of a YAML or JSON file. Throws INVALID_OPTION. */
export function readPodTemplate(option: string | object = {}, parseYaml: (text: string) => unknown): V1Pod {
  try {
    return Template.parse(typeof option === "string" ? parseYaml(readFileSync(option, "utf8")) : option) as object;
  } catch (cause) {
    const problem = cause instanceof z.ZodError ? z.prettifyError(cause) : (cause as Error).message;
    throw new VolleyError("INVALID_OPTION", `kubernetes.podTemplate must describe a pod: ${problem}`, { cause });
  }
}
