import { posix, win32 } from "node:path";
import { describe, expect, it } from "vitest";
import { pathFunctions } from "./paths.js";

describe("on Windows", () => {
  const paths = pathFunctions(win32);

  it.each([
    ["c:\\data\\a.csv", "C:/data/a.csv"],
    ["data\\*.csv", "data/*.csv"],
    ["\\\\server\\share\\a", "//server/share/a"],
    ["\\\\?\\C:\\data", "C:/data"],
    ["\\\\?\\UNC\\server\\share\\a", "//server/share/a"],
  ])("%s is held as %s", (written, internal) => {
    expect(paths.internalPath(written)).toBe(internal);
  });

  it("joins and splits with slashes", () => {
    expect(paths.join("C:/data", "day=1", "../a")).toBe("C:/data/a");
    expect(paths.join("//server/share/", "a")).toBe("//server/share/a");
    expect(paths.resolve("C:/data", "d:\\other\\")).toBe("D:/other");
    expect(paths.dirname("C:/data")).toBe("C:/");
    expect(paths.splitAtRoot("C:/data/*")).toEqual({ root: "C:/", rest: "data/*" });
    expect(paths.splitAtRoot("//server/share/*")).toEqual({ root: "//server/share/", rest: "*" });
    expect(paths.splitAtRoot("data/*")).toEqual({ root: undefined, rest: "data/*" });
  });

  it("leaves the keys of cloud URLs as they are", () => {
    expect(paths.join("s3://bucket/a\\b//c", "../d")).toBe("s3://bucket/a\\b//c/../d");
    expect(paths.dirname("s3://bucket/a/b\\c")).toBe("s3://bucket/a");
    expect(paths.basename("s3://bucket/a/b\\c")).toBe("b\\c");
  });

  it("converts file URLs", () => {
    expect(paths.pathOfFileUrl("", "/c:/data")).toBe("C:/data");
    expect(paths.pathOfFileUrl("C:", "/data")).toBe("C:/data");
    expect(paths.pathOfFileUrl("server", "/share/a")).toBe("//server/share/a");
  });

  it("finds no other drive, share or sibling inside a directory", () => {
    const others = ["D:/data/a", "//server/share/data", "C:/data2", "C:/data/a\\..\\..\\b"];
    expect(others.filter((path) => paths.isInside(path, "C:/data"))).toEqual([]);
    expect(paths.isInside("C:/Data/..a", "C:/data")).toBe(true);
  });
});

it("elsewhere, a backslash and a colon are parts of a name", () => {
  const paths = pathFunctions(posix);
  expect(paths.resolve("/data", "c:\\a")).toBe("/data/c:\\a");
  expect(paths.pathOfFileUrl("", "/c:/data")).toBe("/c:/data");
  expect(paths.pathOfFileUrl("server", "/share")).toBeUndefined();
});
