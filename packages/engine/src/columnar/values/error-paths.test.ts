import { expect, it } from "vitest";
import { BlockWriter } from "../block-writer.js";
import { NO_CLASSES } from "./value-codec.js";

const save = () => 1;

it.each([
  [{ id: 1, user: { save } }, "row.user.save"],
  [["key", { user: new Map([["a", { save }]]) }], "row[1].user[1].save"],
  [
    { users: [{ save }, { save }, { save }, { save }, { save }, { save }, { save }, { save }, { save }] },
    /row\.users\[.\]\.save/,
  ],
])("names the whole path of a function in a column of %o", (row, path) => {
  const writer = new BlockWriter(NO_CLASSES);
  expect(() => {
    writer.push(row);
    writer.finish();
  }).toThrow(path);
});
