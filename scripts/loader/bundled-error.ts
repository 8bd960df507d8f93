/**
 * The error for an entry that cannot find Volley's other files. Either the user's bundler has inlined it, or a deployment
 * has copied only some of them. `location` is the entry's path or URL.
 */
export function bundledError(cause: unknown, location: string | undefined): Error {
  const message = /[\\/]node_modules[\\/].*[\\/]dist[\\/]/.test(location ?? "")
    ? `the deployment has left out files of "volley": ${String((cause as Error).message).split("\n")[0]}. Copy the whole package (Next.js: outputFileTracingIncludes: { "/*": ["./node_modules/volley/dist/**"] })`
    : 'cannot find the files of "volley" at the location it was loaded from. It starts executors from these files, so it cannot be bundled. Mark "volley" as external (Next.js: serverExternalPackages; esbuild: --external:volley; webpack: externals; vite: ssr.external)';
  return new Error(message, { cause });
}
