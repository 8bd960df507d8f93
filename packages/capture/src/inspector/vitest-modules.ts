/** Vitest runs modules itself, so Node knows neither their files nor, since Vitest 5, their source maps. */

import type { SourceMapPayload } from "node:module";

/** Vitest records its modules in `evaluatedModules` since version 4, and in `moduleCache` before. */
interface VitestWorker {
  readonly evaluatedModules?: {
    readonly fileToModulesMap?: ReadonlyMap<string, unknown>;
    getModuleSourceMapById?(id: string): { readonly map: SourceMapPayload } | null;
  };
  readonly moduleCache?: ReadonlyMap<string, unknown>;
}

const thread = globalThis as { __vitest_worker__?: VitestWorker };

export function filesRunByVitest(): Iterable<string> {
  const vitest = thread.__vitest_worker__;
  return (vitest?.evaluatedModules?.fileToModulesMap ?? vitest?.moduleCache)?.keys() ?? [];
}

/** `id` is V8's name for the script. */
export function sourceMapFromVitest(id: string): SourceMapPayload | undefined {
  return thread.__vitest_worker__?.evaluatedModules?.getModuleSourceMapById?.(id)?.map;
}
