/**
 * Access control for the web UI. A browser signs in with a one-time link and then uses a session cookie. Scripts send
 * the `view` or `submit` secret in the Authorization header, as with Volley's other servers.
 */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import type { FastifyRequest } from "fastify";
import { hasDuplicateHeader } from "../net/http-server.js";
import { type ApplicationSecrets, digest, type Permission, randomSecret, SecretCheck } from "../net/secrets.js";

/** Maximum number of unused links, and of browser sessions. The oldest are evicted. */
const TOKENS_MAX = 100;

/** Tokens are stored as digests, so lookup timing reveals nothing about valid tokens. */
class Tokens {
  readonly #digests = new BoundedMap<string, true>(TOKENS_MAX);

  make(): string {
    const token = randomSecret();
    this.#digests.set(digestOf(token), true);
    return token;
  }

  has(token: string): boolean {
    return this.#digests.has(digestOf(token));
  }

  /** Removes the token and returns whether it was valid. */
  take(token: string): boolean {
    return this.#digests.delete(digestOf(token));
  }
}

const digestOf = (token: string) => Buffer.from(digest(token)).toString("hex");

export class UiAccess {
  readonly #codes = new Tokens();
  readonly #sessions = new Tokens();
  readonly #secrets: SecretCheck;
  /** Browsers share cookies between all ports of a host. */
  readonly #cookieName: string;
  readonly #isSecure: boolean;
  /** Called when a link has been used. */
  onSignIn: (() => void) | undefined;

  constructor(secrets: ApplicationSecrets, applicationId: string, isSecure: boolean) {
    this.#secrets = new SecretCheck(secrets);
    this.#cookieName = `volley-${applicationId}`;
    this.#isSecure = isSecure;
  }

  /** Creates the code for a one-time link. */
  createCode(): string {
    return this.#codes.make();
  }

  /** Exchanges a code for a `Set-Cookie` header value. Returns undefined if the code is unknown or already used. */
  cookieFor(code: string, isBehindTls = false): string | undefined {
    if (!this.#codes.take(code)) return undefined;
    this.onSignIn?.();
    const secure = this.#isSecure || isBehindTls ? "; Secure" : "";
    return `${this.#cookieName}=${this.#sessions.make()}; Path=/; HttpOnly; SameSite=Strict${secure}`;
  }

  /**
   * Returns the request's scope, or undefined if it has no valid credentials. Sessions opened with a link may also
   * cancel jobs, because the application printed the link for its owner.
   */
  scopeOf(request: FastifyRequest): Permission | undefined {
    const { authorization, cookie } = request.headers;
    if (authorization !== undefined)
      return hasDuplicateHeader(request, "authorization") ? undefined : this.#secrets.scopeOf(authorization);
    const mine = cookie?.split("; ").find((pair) => pair.startsWith(`${this.#cookieName}=`));
    return mine !== undefined && this.#sessions.has(mine.slice(this.#cookieName.length + 1)) ? "submit" : undefined;
  }
}
