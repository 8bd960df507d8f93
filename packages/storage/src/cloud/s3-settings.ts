/** Loads the AWS SDK, which is an optional peer dependency, and resolves the driver's settings with it. */

import type { S3, S3ClientConfig } from "@aws-sdk/client-s3";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { AwsRequest } from "@volley/engine/rdd/file-system.js";
import type { S3Options, S3Settings } from "@volley/engine/wire/store-settings.js";
import { hasProxy } from "../http/outside-client.js";
import { requirePeer } from "../peers/require-peer.js";
import { s3ProxyHandler } from "./s3-proxy-handler.js";

type Sdk = typeof import("@aws-sdk/client-s3");

export const S3_PACKAGE = "@aws-sdk/client-s3";

/** Requests for a bucket in another region are redirected, so any default works. */
const DEFAULT_REGION = "us-east-1";
const VERSION_WARNING_DISABLED = "AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED";

function loadSdk(): Sdk {
  return requirePeer<Sdk>(S3_PACKAGE, "Reading and writing s3:// URLs");
}

/** Creates a client without the SDK's notice about future Node versions, which every executor would repeat. */
export function createClient(given: S3ClientConfig): S3 {
  const config = hasProxy() ? { ...given, requestHandler: s3ProxyHandler } : given;
  const { S3 } = loadSdk();
  if (process.env[VERSION_WARNING_DISABLED] !== undefined) return new S3(config);
  process.env[VERSION_WARNING_DISABLED] = "true";
  try {
    return new S3(config);
  } finally {
    delete process.env[VERSION_WARNING_DISABLED];
  }
}

/**
 * Returns a function that completes the options from the SDK's usual sources: environment variables, profiles, and
 * container and instance roles. The SDK caches the credentials and renews them.
 */
export function s3SettingsResolver(options: S3Options = {}): () => Promise<S3Settings> {
  let defaults: S3["config"] | undefined;
  return async () => {
    // The SDK would otherwise read a credentials file only once in the life of the process.
    const config = { ignoreCache: true, ...(options.region !== undefined && { region: options.region }) };
    defaults ??= createClient(config).config;
    const { env } = process;
    const configured = env["AWS_ENDPOINT_URL_S3"] || env["AWS_ENDPOINT_URL"];
    const endpoint = options.endpoint ?? (configured || (await defaults.serviceConfiguredEndpoint?.()) || undefined);
    const { sseKmsKeyId, serverSideEncryption = sseKmsKeyId === undefined ? undefined : "aws:kms" } = options;
    return {
      endpoint,
      serverSideEncryption,
      sseKmsKeyId,
      // The SDK rejects if no region is configured.
      region: await defaults.region().catch(() => env["AWS_DEFAULT_REGION"] || DEFAULT_REGION),
      forcePathStyle: options.forcePathStyle ?? endpoint !== undefined,
      credentials: options.credentials ?? (await findCredentials(defaults)),
    };
  };
}

/** Implements `FileSystem.signAwsRequest`. Services other than S3 escape the path once more for the signature. */
export async function signAwsRequest(
  settings: S3Settings,
  { url, headers, service, region = settings.region }: AwsRequest,
) {
  const { accessKeyId, secretAccessKey, sessionToken } = settings.credentials;
  const credentials = { accessKeyId, secretAccessKey, ...(sessionToken === undefined ? {} : { sessionToken }) };
  const signer = await createClient({ region, credentials, signingEscapePath: true }).config.signer();
  const { protocol, hostname, host, pathname: path } = url;
  const query = Object.fromEntries(url.searchParams);
  const request = { method: "GET", protocol, hostname, path, query, headers: { ...headers, host } };
  return (await signer.sign(request, { signingService: service, signingRegion: region })).headers;
}

async function findCredentials(config: S3["config"]): Promise<S3Settings["credentials"]> {
  try {
    const { accessKeyId, secretAccessKey, sessionToken, expiration } = await config.credentials();
    return { accessKeyId, secretAccessKey, sessionToken: sessionToken || undefined, expiresAt: expiration?.getTime() };
  } catch (error) {
    throw new VolleyError(
      "UNAUTHORIZED",
      `no AWS credentials were found (${(error as Error).message}). Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY ` +
        "or AWS_PROFILE, or pass the option s3.credentials. A public object can be read through its https:// URL",
    );
  }
}
