import { beforeAll, expect, onTestFinished, vi } from "vitest";
import { VolleyContext, type VolleyListener, type WarningCode } from "volley";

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

/** Returns a warning as it is printed, which ends with its code. */
export function asPrinted({ message, code }: { message: string; code?: string | undefined }): string {
  return `${message} [${code}]`;
}

/** Matches a printed warning that has the code, and whose message contains the text. */
export function warningWith(code: WarningCode, text: string | RegExp): unknown {
  const pattern = typeof text === "string" ? new RegExp(text.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&")) : text;
  return expect.stringMatching(new RegExp(`(?:${pattern.source})[^]*\\[${code}\\]$`, pattern.flags));
}

/** Collects the context's warnings, with their codes, until the current test ends, and stops printing them. */
export function warningsOf(vc: VolleyContext): string[] {
  const warnings: string[] = [];
  const listener: VolleyListener = {
    onEvent(event) {
      if (event.kind === "log" && event.level === "warn") warnings.push(asPrinted(event));
    },
  };
  vc.setLogLevel("error");
  vc.addListener(listener);
  onTestFinished(() => vc.removeListener(listener));
  return warnings;
}

/**
 * Expects an action to fail with a default error whose message shows each of the remedies. The test should then run those
 * remedies, and compare their answer.
 */
export async function expectRefusal(code: WarningCode, action: Promise<unknown>, ...remedies: string[]): Promise<void> {
  await expect(action).rejects.toMatchObject({ code, details: { warning: code } });
  for (const remedy of remedies) await expect(action).rejects.toThrow(remedy);
}

/** Like `expectRefusal`, for an error that no option turns into a warning. */
export async function expectError(code: string, action: Promise<unknown>, ...parts: string[]): Promise<void> {
  await expect(action).rejects.toMatchObject({ code });
  for (const text of parts) await expect(action).rejects.toThrow(text);
}
