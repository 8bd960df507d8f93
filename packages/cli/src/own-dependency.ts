/** Finds the dependency specifier with which a new project installs the same Volley as the running command. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";

/**
 * Returns the tarball, version range or URL that `ownPackage` was installed from. If that is unknown, as in a clone or
 * a global installation, returns a link to `ownPackage`. A link is the last resort, because under npx it would point
 * into a cache that npm may delete.
 */
export function ownDependency(ownPackage: string, project: string): string {
  const fileSpecifier = (path: string) => `file:${relative(project, path).replaceAll("\\", "/")}`;
  const [, parent, name] = /^(.*\/)node_modules\/((?:@[^/]+\/)?[^/]+)$/.exec(ownPackage.replaceAll("\\", "/")) ?? [];
  if (parent === undefined || name === undefined) return fileSpecifier(ownPackage);
  // pnpm keeps each package in a directory of its own under node_modules/.pnpm.
  const installer = parent.replace(/\/node_modules\/\.pnpm\/.*/, "/");
  const manifestPath = join(installer, "package.json");
  if (!existsSync(manifestPath)) return fileSpecifier(ownPackage);

  const { dependencies, devDependencies } = JSON.parse(readFileSync(manifestPath, "utf8"));
  const declared = { ...devDependencies, ...dependencies };
  const specifier: string | undefined = declared[name] ?? declared.volley;
  if (specifier?.startsWith("file:")) {
    const tarball = resolve(installer, specifier.slice("file:".length));
    if (statSync(tarball, { throwIfNoEntry: false })?.isFile()) return fileSpecifier(tarball);
  } else if (specifier !== undefined && /^(https?:|git|npm:|[^:]+$)/.test(specifier)) {
    // Other protocols, such as `catalog:`, have a meaning only in the installing project.
    const needsAlias = name !== "volley" && !/[:/]/.test(specifier);
    return needsAlias ? `npm:${name}@${specifier}` : specifier;
  }
  return fileSpecifier(ownPackage);
}
