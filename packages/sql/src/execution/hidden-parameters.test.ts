import { expect, it } from "vitest";
import { constantsHider } from "./hidden-parameters.js";

it("hides the constants that may come from parameters", () => {
  const hide = constantsHider(new Set(["'own'"]), [{ a: [-7n] }, new Map([[1.5, "x"]]), Buffer.from([8])]);
  expect(hide(`'own' 'it''s' "7" 7 1.5 8 a7 #7 stage 7`)).toEqual(`'own' ? "7" ? ? 8 a7 #7 stage 7`);
  expect(constantsHider(new Set(), [])("'a'")).toEqual("'a'");
});
