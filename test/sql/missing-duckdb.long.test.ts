import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

it("a missing DuckDB is PACKAGE_UNAVAILABLE, with the install command", () => {
  const input = `
    import Module from "node:module";
    import { VolleyContext } from "volley";
    import { SqlSession } from "volley/sql";
    const resolve = Module._resolveFilename;
    Module._resolveFilename = (name, ...rest) => resolve(name.replace("@duckdb/", "@not-installed/"), ...rest);
    const vc = await VolleyContext.create({ master: "local" });
    await SqlSession.create(vc).catch((error) => console.log(error.code, error.message));
    await vc.stop();`;
  const output = String(execFileSync(process.execPath, ["--input-type=module"], { input }));
  expect(output).toMatch(/^PACKAGE_UNAVAILABLE .*npm install --save-exact @duckdb\/node-api@2\.0\.1-r\.2/);
});
