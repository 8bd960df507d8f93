import { isCloudUrl, isHttpUrl } from "@volley/engine/lib/files/locations.js";
import type { SettingsSource, StoreOptions } from "@volley/engine/wire/store-settings.js";
import { CloudStore, type StoreHooks } from "./cloud/cloud-store.js";
import { driverSettings } from "./cloud/driver-settings.js";
import type { VendedCredentials } from "./cloud/vended-credentials.js";
import { httpStore } from "./http/http-store.js";
import { localStore } from "./local/local-store.js";
import type { FileReader, ObjectStore } from "./object-store.js";

/** Chooses the storage for a path by its scheme. The driver and each executor have one instance. */
export class Stores {
  readonly cloud: CloudStore;
  readonly settings: SettingsSource;
  /** Only the driver of a context has them. */
  readonly vended: VendedCredentials | undefined;

  constructor(settings: SettingsSource, vended?: VendedCredentials, hooks?: StoreHooks) {
    this.settings = settings;
    this.vended = vended;
    this.cloud = new CloudStore(settings, hooks);
  }

  /** Creates stores that find their credentials on this machine. */
  static onDriver(options: StoreOptions): Stores {
    return new Stores(driverSettings(options));
  }

  readerOf(path: string): FileReader {
    return isHttpUrl(path) ? httpStore : this.storeOf(path);
  }

  /** `path` must not be an HTTP URL, which is read-only. */
  storeOf(path: string): ObjectStore {
    return isCloudUrl(path) ? this.cloud : localStore;
  }

  close(): void {
    this.cloud.close();
  }
}
