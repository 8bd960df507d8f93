import type { ErrorDefinition } from "volley/extend";

export const ERROR_CODES = {
  CHECKPOINT_IN_USE: {
    blame: "user",
    retry: false,
    doc: "Another streaming query is using the checkpoint location, or has taken it over.",
  },
  CHECKPOINT_MISMATCH: {
    blame: "user",
    retry: false,
    doc: "The checkpoint was written by a streaming query with other sources, stateful operators or partitions.",
  },
  KAFKA_FAILED: {
    blame: "environment",
    retry: true,
    doc: "A Kafka broker is unreachable, rejected a request, or no longer has the records that a batch needs.",
  },
  KAFKA_UNAVAILABLE: {
    blame: "environment",
    retry: false,
    doc: "A task could not reach Kafka. Its query waits on the driver for `retryTimeout`, and then repeats the batch.",
  },
  SCHEMA_REGISTRY_FAILED: {
    blame: "environment",
    retry: false,
    doc: "The Schema Registry was unreachable or rejected the credentials for `retryTimeout`, or has no usable schema.",
  },
} as const satisfies Record<string, ErrorDefinition>;

declare global {
  interface VolleyLibraryErrorCodes extends Record<keyof typeof ERROR_CODES, true> {}
}
