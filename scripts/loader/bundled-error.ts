/** The error for an entry that cannot find Volley's other files, which means that the user's bundler has inlined it. */
export function bundledError(cause: unknown): Error {
  return new Error(
    'the files of "volley" are not where it was loaded from. It starts executors from them, so it cannot be part of a bundle: mark "volley" as external (esbuild: --external:volley; webpack: externals; vite: ssr.external)',
    { cause },
  );
}
