import { expect, it } from "vitest";
import { CALL_NODES_MAX, type CallNode, CallTree, type FrameKind } from "./call-tree.js";

function call(parent: number, name: string, selfMs: number, kind: FrameKind = "volley"): CallNode {
  return { parent, name, file: "", line: 0, column: 0, kind, selfMs };
}

it("adds the times of equal stacks, and keeps the same function under other callers apart", () => {
  const tree = new CallTree().merge([call(-1, "a", 1), call(0, "b", 2)]);
  tree.merge([call(-1, "b", 4), call(-1, "a", 8), call(1, "b", 16)]);
  expect(tree.nodes).toEqual([call(-1, "a", 9), call(0, "b", 18), call(-1, "b", 4)]);
});

it("keeps the user's functions and the total of each kind when it is full", () => {
  const tree = new CallTree();
  for (let index = 0; index < 5_000; index++) {
    tree.merge([call(-1, "run", 0), call(0, `load ${index}`, 4), call(1, "collect", 1, "gc")]);
    if (index === 3_000) tree.merge([call(-1, "run", 0), call(0, "mine", 2, "user")]);
  }
  const total = (wanted: FrameKind) =>
    tree.nodes.reduce((sum, { kind, selfMs }) => sum + (kind === wanted ? selfMs : 0), 0);
  expect([total("volley"), total("gc"), total("user")]).toEqual([20_000, 5_000, 2]);
  expect(tree.nodes).toContainEqual(call(0, "mine", 2, "user"));
  expect(tree.nodes.length).toBeLessThanOrEqual(CALL_NODES_MAX);
  expect(tree.nodes.every(({ parent }, index) => parent < index)).toBe(true);
});
