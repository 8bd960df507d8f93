import { expect, it } from "vitest";
import { CallSite, locationOfFrame } from "./call-site.js";

it("names the calling file when called from dynamically generated code", () => {
  const site = new Function("CallSite", 'return new CallSite("map")')(CallSite);
  expect(String(site)).toBe("map at call-site.test.ts:5");
});

it.each([
  ["at /Dropbox (Personal)/job.mjs:3:7", "/Dropbox (Personal)/job.mjs"],
  ["at async main (/app/(dashboard)/job.ts:3:7)", "/app/(dashboard)/job.ts"],
  ["at f (file:///Dropbox%20(Personal)/job.mjs:3:7)", "/Dropbox (Personal)/job.mjs"],
  ["at total (net) [as f] (/a (1)/job.js:3:7)", "/a (1)/job.js"],
  ["at f (C:\\Program Files (x86)\\job.js:3:7)", "C:\\Program Files (x86)\\job.js"],
  ["at f (file:///C:/Program%20Files%20(x86)/job.js:3:7)", "C:\\Program Files (x86)\\job.js"],
  ["at C:/app/job.ts:3:7", "C:\\app\\job.ts"],
  ["at file://server/share/job.js:3:7", "\\\\server\\share\\job.js"],
  ["at file:///c%23/job.js:3:7", "/c#/job.js"],
  ["at f (eval at g (/a (1)/job.js:1:2), <anonymous>:3:7)", "<anonymous>"],
  ["at f (job.js:3:7)", "job.js"],
])("finds the location in the frame %s", (frame, file) => {
  expect(locationOfFrame(`    ${frame}`)).toEqual({ file, line: 3, column: 7 });
});
