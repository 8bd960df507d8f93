import type { Finding } from "./finding.ts";
import type { Manifest } from "./imports.ts";

interface LockEntry {
  readonly version?: string;
  readonly resolved?: string;
  readonly link?: boolean;
  readonly dev?: boolean;
  /** Set for the optional peers of `volley`, which only development installs. */
  readonly devOptional?: boolean;
  readonly optional?: boolean;
  readonly hasInstallScript?: boolean;
  readonly integrity?: string;
}

/** Limits the packages that are bundled into `volley` or installed with it, so that it stays quick to audit. */
const RUNTIME_PACKAGES_MAX = 110;

/** Checks that the lock file names no hosts, every package has a hash, and no shipped package has an install script. */
export function checkLock(lockText: string): Finding[] {
  const file = "package-lock.json";
  const findings: Finding[] = [];
  const { packages } = JSON.parse(lockText) as { packages: Record<string, LockEntry> };
  let runtime = 0;
  for (const [path, entry] of Object.entries(packages)) {
    if (!path.startsWith("node_modules/") || entry.link) continue;
    if (entry.resolved !== undefined) findings.push({ rule: "lock", file, message: `${path} has a resolved address` });
    if (entry.integrity === undefined) findings.push({ rule: "lock", file, message: `${path} has no hash` });
    // The only optional packages are the platform binaries and extras of optional peers.
    if (entry.dev || entry.devOptional || entry.optional) continue;
    runtime++;
    if (entry.hasInstallScript) findings.push({ rule: "lock", file, message: `${path} runs a script at install` });
  }
  if (runtime > RUNTIME_PACKAGES_MAX) {
    findings.push({
      rule: "lock",
      file,
      message: `${runtime} runtime packages exceed the limit of ${RUNTIME_PACKAGES_MAX}`,
    });
  }
  return findings;
}

/** Checks that docs/internals/HACKING.md mentions every npm script, and that every script it mentions exists. */
export function checkScriptsDocumented(
  manifest: Manifest & { scripts?: Record<string, string> },
  hacking: string,
): Finding[] {
  const file = "docs/internals/HACKING.md";
  const scripts = new Set(Object.keys(manifest.scripts ?? {}));
  const named = new Set(
    [...hacking.matchAll(/`npm (?:run ([\w:-]+)|(start|test)\b)/g)].map((match) => match[1] ?? match[2] ?? ""),
  );
  const findings: Finding[] = [];
  for (const name of scripts)
    if (!named.has(name)) findings.push({ rule: "docs", file, message: `\`${name}\` is not described` });
  for (const name of named)
    if (!scripts.has(name)) findings.push({ rule: "docs", file, message: `there is no script \`${name}\`` });
  return findings;
}
