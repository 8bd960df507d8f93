import { expect, it } from "vitest";
import { leadingRecords } from "./leading-records.js";
import { refuseTitle } from "./titles.js";

const TABLE = "id,city,total\n1,Bonn,12\n2,Graz,30\n";

it.each([
  [TABLE, undefined],
  [`Orders\n${TABLE}`, "1"],
  [`Orders\n\n${TABLE}`, "2"],
  [`Orders,,\r\n,,\r\n${TABLE}`, "2"],
  [`Orders\n${TABLE.replaceAll(",", ";")}`, "1"],
  [`Account,DE12,\n${TABLE}`, "1"],
  [`Details,,Values\n${TABLE}`, "1"],
  [`Account,DE12,\r\nOwner,Ada,\r\n,,\r\n${TABLE}`, "3"],
  ["ref,,amount\nR,Bonn,NA\nS,Graz,3\nT,Linz,4\n", undefined],
  ["ref,city,\nR,Bonn,x\nS,Graz,y\nT,Linz,z\n", undefined],
  ["ref,,note\n\nR,Bonn,x\nS,Graz,y\nT,Linz,z\n", undefined],
  ["tags\na;b\nc;d\n", undefined],
])("advises for %j to skip %s rows", (contents, skip) => {
  const text = { encoding: "utf-8", start: 0, bytes: { first: (length) => Buffer.from(contents).subarray(0, length) } };
  const records = (sep, count) => leadingRecords(text, { sep, quote: '"', escape: '"' }, 0, count);
  const check = expect(() => refuseTitle(records(",", 1)[0], [",", ";"], records, "a.csv"));
  if (skip === undefined) check.not.toThrow();
  else check.toThrow(`pass skip: ${skip}.`);
});
