/** Jest loads Volley into a VM context, in which the errors of Node's own modules are not instances of `Error`. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";

/** Runs the body of a function of `vc` in such a context, as a script that has no file on disk. */
async function resultOf(body: string): Promise<unknown> {
  const program = JSON.stringify(`async (vc) => {\n${body}\n}`);
  const script = `const vm = require("node:vm");
    const language = vm.runInNewContext("Object.getOwnPropertyNames(globalThis)");
    const ofNode = Object.getOwnPropertyNames(globalThis).filter((name) => !language.includes(name));
    const names = [...ofNode, "Uint8Array", "ArrayBuffer"];
    const context = vm.createContext(Object.fromEntries(names.map((name) => [name, globalThis[name]])));
    const file = require.resolve("volley");
    const loaded = { exports: {} };
    const source = "(module, exports, require, __filename) => {" + require("node:fs").readFileSync(file, "utf8") + "}";
    vm.runInContext(source, context)(loaded, loaded.exports, require, file);
    loaded.exports.VolleyContext.create({ master: "local[1]" }).then(async (vc) => {
      const run = vm.runInContext(${program}, context, require("node:path").resolve("deleted.js"));
      console.log(JSON.stringify(await run(vc).finally(() => vc.stop())));
    });`;
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", script]);
  return JSON.parse(stdout);
}

it("runs a script whose file and source map are missing", async () => {
  const body = `const step = { size: 2 };
    return vc.parallelize([{ id: 1 }]).map((row) => ({ id: row.id + step.size })).collect();
    //# ${"source"}MappingURL=deleted.js.map`;
  expect(await resultOf(body)).toEqual([{ id: 3 }]);
}, 60_000);

it("says what to do with a Date that Node has created", async () => {
  const body = `const date = structuredClone(new Date(5));
    const count = async (row) => vc.parallelize([row]).count();
    return [await count(date).catch((error) => error.message), await count(new Date(date))];`;
  expect(await resultOf(body)).toEqual([expect.stringMatching(/Jest.*new Date/), 1]);
}, 60_000);
