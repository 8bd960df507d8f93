import { captureRoundTrip } from "@volley/testkit/driver/round-trip.js";
import { expect, it, vi } from "vitest";
import { clamp, lower } from "./fixtures/helper.js";

vi.mock("./fixtures/helper.js", async (original) => ({
  ...(await original<object>()),
  lower: (text: string) => `mocked ${text}`,
}));

it("mocked module functions are serialized as their mocks", () => {
  expect(captureRoundTrip(() => [lower("A"), clamp(5, 0, 3)])()).toEqual(["mocked A", 3]);
});
