/** How to reach the cloud object stores: the user's options, and the resolved settings that the driver hands to executors. */

import * as z from "zod";

const text = z
  .string()
  .min(1)
  .max(1 << 14);
const credentials = { accessKeyId: text, secretAccessKey: text, sessionToken: text.optional() };

const endpoint = text.regex(
  /^https?:\/\/[^@?]+$/,
  "the endpoint must be an http:// or https:// URL without a user or a query",
);

const encryption = {
  serverSideEncryption: z.enum(["AES256", "aws:kms", "aws:kms:dsse"]).optional(),
  sseKmsKeyId: text.optional(),
};

export const S3OptionsSchema = z
  .strictObject({
    endpoint: endpoint.optional(),
    region: text.optional(),
    forcePathStyle: z.boolean().optional(),
    credentials: z.object(credentials).optional(),
    ...encryption,
  })
  .refine(
    (s3) => s3.sseKmsKeyId === undefined || s3.serverSideEncryption !== "AES256",
    'sseKmsKeyId cannot be used with serverSideEncryption "AES256"',
  );
export type S3Options = z.infer<typeof S3OptionsSchema>;

const SharedSettingsSchema = z.strictObject({
  /** Counts how often the driver has resolved the credentials again because the store had rejected them. */
  generation: z.number().optional(),
  /** The option `storageRetryTimeoutMs`. Without it, a request has a fixed number of attempts. */
  retryTimeoutMs: z.number().optional(),
  /** The option `storageRetryMaxDelayMs`. */
  retryMaxDelayMs: z.number().optional(),
  /** Whether the store has answered the driver, which shows that its address is right. */
  hasAnswered: z.boolean().optional(),
});
/** The settings that all services have. */
export type SharedSettings = z.infer<typeof SharedSettingsSchema>;

const S3SettingsSchema = SharedSettingsSchema.extend({
  endpoint: text.optional(),
  region: text,
  forcePathStyle: z.boolean(),
  ...encryption,
  /** `expiresAt` is in epoch milliseconds. The settings are requested again shortly before then. */
  credentials: z.strictObject({ ...credentials, expiresAt: z.number().optional() }),
});
export type S3Settings = z.infer<typeof S3SettingsSchema>;

export const GcsOptionsSchema = z.strictObject({ endpoint: endpoint.optional(), projectId: text.optional() });
export type GcsOptions = z.infer<typeof GcsOptionsSchema>;

const GcsSettingsSchema = SharedSettingsSchema.extend({
  endpoint: text.optional(),
  /** The headers that carry a short-lived access token. An emulator needs none. */
  headers: z.record(text, text),
  expiresAt: z.number().optional(),
});
export type GcsSettings = z.infer<typeof GcsSettingsSchema>;

export const AzureOptionsSchema = z.strictObject({
  endpoint: endpoint.optional(),
  account: text.regex(/^[a-z0-9]+$/, "the name of a storage account has only lower-case letters and digits").optional(),
  accountKey: text.optional(),
  sasToken: text.optional(),
});
export type AzureOptions = z.infer<typeof AzureOptionsSchema>;

/** It has a shared access signature or a bearer token, and never the account's key. */
const AzureSettingsSchema = SharedSettingsSchema.extend({
  endpoint: text,
  sasToken: text.optional(),
  accessToken: text.optional(),
  expiresAt: z.number().optional(),
});
export type AzureSettings = z.infer<typeof AzureSettingsSchema>;

/** The options of a context that say how to reach the stores. They are plain data. */
export interface StoreOptions {
  readonly s3?: S3Options | undefined;
  readonly gcs?: GcsOptions | undefined;
  readonly azure?: AzureOptions | undefined;
}

/** `POST /v1/<service>` takes a StoreRequest, and replies with these settings or with `StoreUnavailableSchema`. */
export const SETTINGS_SCHEMAS = { s3: S3SettingsSchema, gcs: GcsSettingsSchema, azure: AzureSettingsSchema };
export type CloudService = keyof typeof SETTINGS_SCHEMAS;
export type SettingsOf<Service extends CloudService> = z.infer<(typeof SETTINGS_SCHEMAS)[Service]>;

export const StoreRequestSchema = z.strictObject({
  account: text.optional(),
  credentialsId: text.optional(),
  rejectedGeneration: z.number().optional(),
  outage: text.optional(),
  isAvailableAgain: z.boolean().optional(),
});
export const StoreUnavailableSchema = z.strictObject({ unavailable: z.string() });

/** A store with credentials of its own. */
export interface StoreId<Service extends CloudService = CloudService> {
  readonly service: Service;
  /** The host name of an Azure storage account, if the URL has one. */
  readonly account?: string | undefined;
  /** Names credentials that a catalog has vended for one table, which are used instead of the driver's own. */
  readonly credentialsId?: string | undefined;
}

/** What a process tells the driver about a store when it asks for the settings. */
export interface StoreReport {
  /** The store has rejected the credentials of this generation, so the reply must have later ones. */
  readonly rejectedGeneration?: number | undefined;
  /** The last error of an outage that has lasted long enough for a warning. */
  readonly outage?: string | undefined;
  /** The store has answered after such an outage. */
  readonly isAvailableAgain?: boolean | undefined;
}

/** Is called when a store is first used, when its credentials are about to expire, and to report a problem. */
export type SettingsSource = <Service extends CloudService>(
  store: StoreId<Service> & StoreReport,
) => Promise<SettingsOf<Service>>;
