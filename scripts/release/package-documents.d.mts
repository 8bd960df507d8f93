import type { Identity } from "./identity.mjs";

export function writePackageDocuments(directory: string, identity: Identity): void;
