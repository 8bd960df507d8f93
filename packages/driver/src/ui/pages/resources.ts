/** The executors, storage and messages pages. */

import { bytesText, countText, durationText, timeText } from "../../observe/units.js";
import type { ApplicationView, CachedRddView } from "../application-view.js";
import { html } from "../html.js";
import { type Page, row, stateText, table } from "./layout.js";

export function executorsPage(view: ApplicationView): Page {
  const columns = [
    "Executor",
    "Host",
    "State",
    "Slots",
    "Running or next",
    "Done",
    "Failed",
    "Task time",
    "Blocks",
    "Process",
  ];
  const rows = Array.from(view.executors.values(), (one) =>
    row(
      one.executorId,
      one.host,
      html`${stateText(one.state)} ${one.reason}`,
      one.slots,
      one.running,
      countText(one.succeeded),
      countText(one.failed),
      durationText(one.taskMs),
      `${bytesText(one.memoryUsedBytes)} of ${bytesText(one.memoryBytes)}`,
      bytesText(one.rssBytes),
    ),
  );
  return { title: "Executors", tab: "/executors", body: table("Since the application began", columns, rows) };
}

export function storagePage(view: ApplicationView): Page {
  const kept = [...view.cachedRdds.values()].filter(({ blocks }) => blocks.size > 0);
  const bytesIn = ({ blocks }: CachedRddView, place: "memory" | "disk") =>
    [...blocks.values()].reduce((sum, { where, bytes }) => sum + (where === place ? bytes : 0), 0);
  const rows = kept.map((rdd) =>
    row(
      rdd.rddId,
      rdd.site,
      countText(rdd.blocks.size),
      bytesText(bytesIn(rdd, "memory")),
      bytesText(bytesIn(rdd, "disk")),
    ),
  );
  const columns = ["RDD", "Made by", "Blocks", "In memory", "On disk"];
  const none = "Nothing is cached: rdd.cache() keeps what an action computes for the next.";
  return { title: "Storage", tab: "/storage", body: table("Cached RDDs", columns, rows, none) };
}

export function messagesPage(view: ApplicationView): Page {
  const rows = view.messages
    .toReversed()
    .map(({ timeMs, level, text }) => row(timeText(timeMs), stateText(level), html`<pre>${text}</pre>`));
  return { title: "Messages", tab: "/messages", body: table("Latest first", ["Time", "Level", "Message"], rows) };
}
