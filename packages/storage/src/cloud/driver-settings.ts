import { VolleyError } from "@volley/engine/lib/errors.js";
import type {
  CloudService,
  SettingsOf,
  SettingsSource,
  StoreId,
  StoreOptions,
} from "@volley/engine/wire/store-settings.js";
import { AZURE_PACKAGE, azureSettingsResolver } from "./azure-settings.js";
import { storeKey } from "./cloud-url.js";
import { gcsSettingsResolver } from "./gcs-settings.js";
import { S3_PACKAGE, s3SettingsResolver } from "./s3-settings.js";
import type { VendedCredentials } from "./vended-credentials.js";

/** The SDK that an executor needs for each service. Only the driver uses Google's. */
export const SDK_PACKAGES: Readonly<Record<CloudService, string | undefined>> = {
  s3: S3_PACKAGE,
  gcs: undefined,
  azure: AZURE_PACKAGE,
};

/** Many processes report the same outage, and one warning in this time is enough. */
const WARNING_INTERVAL_MS = 60_000;

interface DriverSettingsOptions {
  readonly vended?: VendedCredentials | undefined;
  readonly retryTimeoutMs?: number | undefined;
  readonly retryMaxDelayMs?: number | undefined;
  readonly warn?: ((message: string) => void) | undefined;
}

type Resolvers = { [Service in CloudService]: (account: string | undefined) => Promise<SettingsOf<Service>> };

interface StoreState {
  /** They cache the credentials, so a renewal replaces them. */
  resolvers: Resolvers;
  generation: number;
  hasAnswered: boolean;
  warnedAt: number;
  /** Whether the last warning about the store said that it is unavailable. */
  isDown: boolean;
}

/** Finds the settings and credentials of each store on this machine, in its vendor's usual way. */
export function driverSettings(
  { s3, gcs, azure }: StoreOptions,
  { vended, retryTimeoutMs, retryMaxDelayMs, warn }: DriverSettingsOptions = {},
): SettingsSource & { onAnswer(store: StoreId): void } {
  const createResolvers = (): Resolvers => ({
    s3: s3SettingsResolver(s3),
    gcs: gcsSettingsResolver(gcs),
    azure: azureSettingsResolver(azure),
  });
  const keyToState = new Map<string, StoreState>();
  const stateOf = (store: StoreId) => {
    const state = keyToState.get(storeKey(store)) ?? {
      resolvers: createResolvers(),
      generation: 0,
      hasAnswered: false,
      warnedAt: Number.NEGATIVE_INFINITY,
      isDown: false,
    };
    keyToState.set(storeKey(store), state);
    return state;
  };
  const settings: SettingsSource = async (store) => {
    const state = stateOf(store);
    if (store.outage !== undefined && performance.now() - state.warnedAt >= WARNING_INTERVAL_MS) {
      state.warnedAt = performance.now();
      state.isDown = true;
      warn?.(
        `a cloud store is unavailable: ${store.outage}. Requests are repeated for up to ${retryTimeoutMs} ms (storageRetryTimeoutMs)`,
      );
    }
    if (store.isAvailableAgain === true && state.isDown) {
      state.isDown = false;
      warn?.("the cloud store that was unavailable answers again");
    }
    // Later reports about the same generation share this renewal.
    if (store.rejectedGeneration === state.generation) {
      state.generation++;
      state.resolvers = createResolvers();
      vended?.expire(store);
    }
    const { resolvers, generation, hasAnswered } = state;
    const resolving =
      store.credentialsId === undefined ? resolvers[store.service](store.account) : vended?.settings(store);
    if (resolving === undefined) throw new VolleyError("UNAUTHORIZED", "no catalog has vended these credentials");
    return Object.assign({ generation, hasAnswered, retryTimeoutMs, retryMaxDelayMs }, await resolving);
  };
  const onAnswer = (store: StoreId) => {
    stateOf(store).hasAnswered = true;
  };
  return Object.assign(settings, { onAnswer });
}
