import { onTestFinished } from "vitest";
import type { VolleyContext, VolleyListener } from "volley";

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
