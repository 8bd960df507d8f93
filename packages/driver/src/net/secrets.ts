/**
 * Authorization (architecture, D7). Each application has three secrets, sent in the Authorization header. They are
 * compared as SHA-256 digests in constant time, so response timing reveals neither their length nor a prefix.
 */
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";

const SECRET_BYTES = 32;

/** `executor` may run code and send reports, `submit` may start work, and `view` is read-only. */
export type Permission = "executor" | "submit" | "view";

export interface ApplicationSecrets {
  readonly executor: string;
  readonly submit: string;
  readonly view: string;
}

/** Returns 32 random bytes as a string that is safe to use in headers and URLs. */
export const randomSecret = (): string => randomBytes(SECRET_BYTES).toString("base64url");

/** Generates new secrets. Pass `executor` when externally started executors need to know that secret. */
export function createSecrets(executor?: string): ApplicationSecrets {
  return Object.freeze({ executor: executor ?? randomSecret(), submit: randomSecret(), view: randomSecret() });
}

export const digest = (text: string): Uint8Array => createHash("sha256").update(text, "utf8").digest();

export class SecretCheck {
  readonly #digests: readonly (readonly [Permission, Uint8Array])[];
  /**
   * The last valid header. Callers reuse one header, and comparing it (also in constant time) is cheaper than hashing.
   */
  #lastHeader: Buffer | undefined;
  #lastScope: Permission | undefined;

  constructor(secrets: ApplicationSecrets) {
    this.#digests = (Object.entries(secrets) as [Permission, string][]).map(([scope, secret]) => [
      scope,
      digest(secret),
    ]);
  }

  /**
   * Returns the scope of the secret in an Authorization header, or undefined if none matches. The comparison does not
   * stop at the first match.
   */
  scopeOf(authorization: string | undefined): Permission | undefined {
    if (authorization === undefined) return undefined;
    const header = Buffer.from(authorization, "utf8");
    if (
      this.#lastHeader !== undefined &&
      header.length === this.#lastHeader.length &&
      timingSafeEqual(header, this.#lastHeader)
    )
      return this.#lastScope;
    if (!authorization.startsWith("Bearer ")) return undefined;
    const given = digest(authorization.slice("Bearer ".length));
    let found: Permission | undefined;
    for (const [scope, expected] of this.#digests) {
      if (timingSafeEqual(given, expected)) found = scope;
    }
    if (found !== undefined) {
      this.#lastHeader = header;
      this.#lastScope = found;
    }
    return found;
  }
}
