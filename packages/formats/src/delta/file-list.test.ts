import { expect, it } from "vitest";
import { FileList } from "./file-list.js";

it("replays changes after the chosen files of a checkpoint", () => {
  const block = {
    adds: '{"path":"a"}\n{"path":"b"}\n{"path":"c"}',
    statistics: "\n{}\n",
    partitions: [{}, { p: "1" }],
    partitionIndexes: [0, 1, 0],
  };
  const list = new FileList("/t", [{ remove: { path: "a" } }, { add: { path: "d" } }], new FileList("/t", [{ block }]));
  expect([...list.some(() => [0, 2]).keys()]).toEqual(["/t/c", "/t/d"]);
  expect(list.get("/t/b")).toEqual({ path: "b", stats: "{}", partitionValues: { p: "1" } });
});
