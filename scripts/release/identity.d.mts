export interface Identity {
  readonly packageName: string | null;
  readonly repository: string | null;
  readonly securityContact: string | null;
}
export const IDENTITY: Identity;
export function identityProblems(identity: Identity): string[];
export function repositoryUrl(identity: Identity, ref: string, path: string, isImage: boolean): string | undefined;
export function installSpecifier(identity: Identity, version?: string): string;
export function withIdentity(markdown: string, identity: Identity): string;
export function publishedManifest(manifest: { version: string }, identity: Identity): object;
