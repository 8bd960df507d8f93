import type { ErrorDefinition } from "volley/extend";

export const ERROR_CODES = {
  VECTOR_LENGTH: { blame: "data", retry: false, doc: "A vector has the wrong number of elements." },
} as const satisfies Record<string, ErrorDefinition>;

declare global {
  interface VolleyLibraryErrorCodes extends Record<keyof typeof ERROR_CODES, true> {}
}
