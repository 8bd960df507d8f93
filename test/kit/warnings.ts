import { beforeAll, onTestFinished, vi } from "vitest";
import { VolleyContext, type VolleyListener } from "volley";

/** Makes the contexts and the programs of a test file strict. Call it before the hooks that start them. */
export function useStrictWarnings(): void {
  beforeAll(() => {
    vi.stubEnv("VOLLEY_WARNINGS", "strict");
    return () => void vi.unstubAllEnvs();
  });
}

/** Starts a strict context that lasts until the current test ends. */
export async function strictContext(): Promise<VolleyContext> {
  const vc = await VolleyContext.create({ master: "local[2]", warnings: "strict" });
  onTestFinished(() => vc.stop());
  return vc;
}

/** Collects the context's warnings until the current test ends, and stops printing them. */
export function warningsOf(vc: VolleyContext): string[] {
  const warnings: string[] = [];
  const listener: VolleyListener = {
    onEvent(event) {
      if (event.kind === "log" && event.level === "warn") warnings.push(event.message);
    },
  };
  vc.setLogLevel("error");
  vc.addListener(listener);
  onTestFinished(() => vc.removeListener(listener));
  return warnings;
}
