import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

it("a missing DuckDB is SQL_KERNEL_MISSING, with the install command", () => {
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
  expect(output).toMatch(/^SQL_KERNEL_MISSING .*npm install --save-exact @duckdb\/node-api@2\.0\.0-r\.1/);
});
