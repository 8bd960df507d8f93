import { INT32_MAX } from "volley/internal";

/** A delay that `setTimeout` can represent. */
const DELAY_MAX_MS = INT32_MAX;

/** A sleep that can be cut short. A wake-up that arrives between two sleeps ends the next one at once. */
export class Alarm {
  #isRinging = false;
  #endSleep: (() => void) | undefined;

  wake(): void {
    this.#isRinging = true;
    this.#endSleep?.();
  }

  async sleep(milliseconds: number): Promise<void> {
    if (!this.#isRinging && milliseconds > 0) {
      let timer: NodeJS.Timeout | undefined;
      await new Promise<void>((resolve) => {
        this.#endSleep = resolve;
        timer = setTimeout(resolve, Math.min(milliseconds, DELAY_MAX_MS));
      });
      clearTimeout(timer);
    }
    this.#endSleep = undefined;
    this.#isRinging = false;
  }
}
