/**
 * TLS between the driver and executors, with a pre-shared key (psk.ts) or with certificates. With certificates, both
 * ends present one and verify the peer's against one CA, and the client also verifies the host name. The secrets are
 * required in either case.
 */

import * as z from "zod";
import { pskClientOptions, pskServerOptions } from "./psk.js";

const pem = z
  .string()
  .min(1)
  .max(1 << 18);

/** PEM strings: this end's private key and certificate, and the CA that signed both ends' certificates. */
export const CertificatesSchema = z.strictObject({ key: pem, cert: pem, ca: pem });
export type Certificates = z.infer<typeof CertificatesSchema>;

export const TlsSchema = z.union([CertificatesSchema, z.strictObject({ psk: z.string().regex(/^[0-9a-f]{64}$/) })]);
export type Tls = z.infer<typeof TlsSchema>;

/** All supported Node versions have TLS 1.3, and it has no weak options to misconfigure. */
const VERSION_MIN = "TLSv1.3";
/**
 * A connection that stalls during the handshake is dropped after this time, like one that is slow to send its headers.
 */
const HANDSHAKE_TIMEOUT_MS = 8_000;

/** For `tls.connect`. */
export function clientTls(tls: Tls) {
  if ("psk" in tls) return pskClientOptions(tls);
  const { key, cert, ca } = tls;
  return { key, cert, ca, minVersion: VERSION_MIN, rejectUnauthorized: true } as const;
}

/** For `https.createServer`. */
export function serverTls(tls: Tls) {
  if ("psk" in tls) return { ...pskServerOptions(tls), handshakeTimeout: HANDSHAKE_TIMEOUT_MS };
  const { key, cert, ca } = tls;
  const clientAuth = { requestCert: true, rejectUnauthorized: true } as const;
  return { key, cert, ca, minVersion: VERSION_MIN, handshakeTimeout: HANDSHAKE_TIMEOUT_MS, ...clientAuth } as const;
}

/**
 * Whether a server must check the Host header, which protects against DNS rebinding. A browser cannot connect with a
 * pre-shared key, so such a server may be dialed by any name.
 */
export function checksHostHeader(tls: Tls | undefined): boolean {
  return tls === undefined || !("psk" in tls);
}

/** Matches Node's certificate verification error codes by prefix, because the set of codes is not fixed. */
const REJECTION_CODES =
  /^(CERT_|ERR_TLS_|ERR_SSL_|UNABLE_TO_|SELF_SIGNED_CERT|DEPTH_ZERO_|INVALID_CA|PATH_LENGTH_|CRL_|HOSTNAME_MISMATCH|EPROTO$)/;

/** Returns the reason why the peer's certificate or protocol was rejected, or undefined for any other error. */
export function tlsRejectionReason(error: unknown): string | undefined {
  const { code, message } = error as { code?: unknown; message?: unknown };
  return typeof code === "string" && REJECTION_CODES.test(code) ? `${code}: ${String(message)}` : undefined;
}

/** A hint for a socket that the peer closed without a response, which is how TLS rejects a client certificate. */
export const CLOSED_HINT = "the connection was closed without a response, which happens when a certificate is rejected";
