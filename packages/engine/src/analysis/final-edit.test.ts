import { expect, test } from "vitest";
import { endsWithEdit } from "./final-edit.js";

test.each([
  [true, "async (row) => { row.label = await f(row); }"],
  [true, "async (row) => (row.place.city ??= await f(row))"],
  [true, "async function (row) { const { label } = await f(row); row['label'] = label; return row; }"],
  [true, "async ([, row]) => { row.label = await f(row); }"],
  [true, "async (row) => { [row.x, row.y] = await f(row); }"],
  [true, "async (row) => { Object.assign(row, await f(row)); }"],
  [true, "async (row) => { if (!row.label) row.label = await f(row); }"],
  [true, "async (row) => { try { row.label = await f(row); } catch (error) { log(error); } }"],
  [true, "(row) => { return f(row).then((place) => { row.lat = place.lat; return row; }).catch(() => row); }"],
  [false, "(row) => f(row).then((id) => { row.id = id; }).then(() => send(row))"],
  [false, "async (row) => { row.name = row.name.trim(); await send(row); }"],
  [false, "async (row) => { row.id = await f(row); return send(row); }"],
  [false, "async (row) => { await send(row); row.isSent = true; }"],
  [false, "async (row) => { await send(row); row.status = Status.Sent; }"],
  [false, "async (row) => { const own = { ...row }; own.label = await f(row); }"],
  [false, "async (row) => { labels[row.id] = await f(row); }"],
  [false, "async (row) => { row = await f(row); }"],
  [false, "async () => {}"],
])("endsWithEdit is %s for %s", (expected, source) => {
  expect(endsWithEdit(new Function(`return ${source}`)())).toBe(expected);
});
