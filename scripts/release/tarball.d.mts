import type { Identity } from "./identity.mjs";

export function packTarball(identity: Identity, destination: string): string;
