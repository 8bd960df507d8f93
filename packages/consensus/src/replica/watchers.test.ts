import { expect, it } from "vitest";
import { Watchers } from "./watchers.js";

it("drops a watcher that falls too far behind", async () => {
  const watchers = new Watchers<number>();
  const events = watchers.add(undefined);
  for (let event = 0; event <= 100_000; event++) watchers.emit(() => event);
  await expect(events.next()).rejects.toMatchObject({ code: "WATCH_OVERFLOW" });
});

it("ends a waiting iteration when its signal aborts or the replica fails", async () => {
  const watchers = new Watchers<number>();
  const controller = new AbortController();
  const waiting = Promise.allSettled([watchers.add(controller.signal).next(), watchers.add(undefined).next()]);
  controller.abort();
  watchers.end(new Error("disk full"));
  expect(await waiting).toMatchObject([{ reason: { code: "CANCELLED" } }, { reason: { message: "disk full" } }]);
});
