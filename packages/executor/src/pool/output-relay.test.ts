import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { OutputRelay } from "./output-relay.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("sends a first line at once, and later ones together, unless a slot waits for them", () => {
  const sent: string[] = [];
  const written: string[] = [];
  const relay = new OutputRelay({}, (chunks) => void sent.push(chunks.map(({ latin1 }) => latin1).join()));
  const print = (latin1: string) => relay.write({ stream: "stdout", latin1 }, () => void written.push(latin1));
  print("a");
  relay.confirm();
  print("b");
  print("c");
  expect(sent).toEqual(["a"]);
  vi.runAllTimers();
  expect(sent).toEqual(["a", "bc"]);

  // One message is in flight at a time, also for a slot that waits.
  print("d");
  relay.flush();
  expect(sent).toEqual(["a", "bc"]);
  relay.confirm();
  relay.confirm();
  print("e");
  relay.flush();
  expect(sent).toEqual(["a", "bc", "d", "e"]);
  expect(written).toEqual(["a", "b", "c", "d"]);
});
