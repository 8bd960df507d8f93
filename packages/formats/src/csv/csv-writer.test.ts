import { expect, it } from "vitest";
import { csvStart } from "./csv-writer.js";

it.each([
  [["a", "b c"], {}, "a,b c\n"],
  [["a,b", 'c"d', "e\nf", "g\rh"], {}, '"a,b","c""d","e\nf","g\rh"\n'],
  [["", "NA", " a", "\ufeffb"], { nullValue: "NA" }, '"","NA"," a","\ufeffb"\n'],
  [["a,b", "c|d"], { sep: "|" }, 'a,b|"c|d"\n'],
  [["a;b"], {}, '"a;b"\n'],
  [["=a", "+b", "-c", "@d", "e-f"], { forSpreadsheet: true }, "\ufeff'=a,'+b,'-c,'@d,e-f\n"],
  [["a"], { header: false }, ""],
])("quotes %j with %j", (names, dialect, text) => {
  expect(csvStart(names, { header: true, sep: ",", nullValue: "", ...dialect })).toBe(text);
});
