import { expect, it } from "vitest";
import { checkedIcebergOptions } from "./options.js";

const check = (catalog) => checkedIcebergOptions({ catalog: { uri: "http://localhost/a", ...catalog } }, "f");

it("checks a catalog", () => {
  expect(check({ token: "t", sigv4: false, headers: { "x-a": "b" } }).catalog).toMatchObject({ token: "t" });
  expect(() => check({ token: "t", sigv4: true })).toThrow("only one of");
  for (const uri of [undefined, "ftp://localhost", "http://u@localhost", "http://localhost/?a"])
    expect(() => check({ uri })).toThrow("uri");
  for (const bad of [{ token: "a\nb" }, { headers: { "a b": "c" } }, { scope: "" }, { sigv4: { region: "" } }])
    expect(() => check(bad)).toThrow(Object.keys(bad)[0]);
});
