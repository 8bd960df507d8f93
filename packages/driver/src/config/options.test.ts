import { describe, expect, it } from "vitest";
import { parseMaster } from "./master.js";
import { explainOptions, resolveOptions } from "./options.js";
import type { VolleyOptions } from "./volley-options.js";

describe("options", () => {
  it("fills in defaults", () => {
    expect(resolveOptions({}, {})).toMatchObject({
      master: "local[*]",
      appName: "volley",
      maxTaskAttempts: undefined,
      secret: undefined,
    });
  });

  it("prefers explicit options to environment variables", () => {
    const env = { VOLLEY_MASTER: "local[3]", VOLLEY_MAX_TASK_ATTEMPTS: "7", VOLLEY_SPECULATION: "false" };
    expect(resolveOptions({ master: "local" }, env)).toMatchObject({
      master: "local",
      maxTaskAttempts: 7,
      speculation: false,
    });
    const sources = Object.fromEntries(
      explainOptions({ master: "local" }, env).map(({ name, source }) => [name, source]),
    );
    expect(sources).toMatchObject({ master: "call", maxTaskAttempts: "environment", appName: "default" });
  });

  it("suggests the closest option name", () => {
    expect(() => resolveOptions({ appname: "x" } as VolleyOptions, {})).toThrow(
      /unknown option "appname"; did you mean appName\?/,
    );
    expect(() => resolveOptions({ zzzzzzzz: 1 } as VolleyOptions, {})).toThrow(/the available options are master, /);
  });

  it.each<[VolleyOptions, Record<string, string>, RegExp]>([
    [{ maxTaskAttempts: 0 }, {}, /the option maxTaskAttempts is not valid/],
    [{ master: 3 as unknown as string }, {}, /the option master is not valid/],
    [{}, { VOLLEY_MAX_TASK_ATTEMPTS: "many" }, /the environment variable VOLLEY_MAX_TASK_ATTEMPTS is not valid/],
    [{}, { VOLLEY_SPECULATION: "maybe" }, /VOLLEY_SPECULATION/],
    [[] as VolleyOptions, {}, /must be an object/],
  ])("rejects %j", (given, env, message) => {
    expect(() => resolveOptions(given, env)).toThrow(message);
  });

  it("does not show a secret", () => {
    expect(() => resolveOptions({ secret: "short" }, {})).toThrow(/^(?!.*"short")/);
  });
});

describe("masters", () => {
  it.each([
    ["local", { kind: "local", slots: 1 }],
    ["local[4]", { kind: "local", slots: 4 }],
    ["local[*]", { kind: "local", slots: undefined }],
    ["local-cluster[2, 3,512]", { kind: "local-cluster", executors: 2, slots: 3, memoryMiB: 512 }],
    [
      "volley://a.example:7077,10.0.0.1:7078",
      {
        kind: "standalone",
        addresses: [
          { host: "a.example", port: 7077 },
          { host: "10.0.0.1", port: 7078 },
        ],
      },
    ],
    ["external", { kind: "external" }],
    ["k8s", { kind: "kubernetes", server: undefined }],
    ["k8s://https://api.example:6443", { kind: "kubernetes", server: "https://api.example:6443" }],
    ["k8s://api.example:6443", { kind: "kubernetes", server: "https://api.example:6443" }],
    ["yarn", { kind: "spark", master: "yarn", addresses: [] }],
    ["spark://a:1", { kind: "spark", master: "spark://a:1", addresses: [{ host: "a", port: 1 }] }],
    ["volley://[::1]:1", { kind: "standalone", addresses: [{ host: "[::1]", port: 1 }] }],
  ])("parses %s", (text, master) => {
    expect(parseMaster(text)).toEqual(master);
  });

  it.each([
    "",
    "locl",
    "local[0]",
    "local[x]",
    "local[-1]",
    "local[99999]",
    "local-cluster[1,2]",
    "local-cluster[0,1,1]",
    "volley://",
    "volley://host",
    "volley://host:0",
    "volley://host:99999",
    "volley://user@host:1",
    "spark://a",
    "k8s://",
    "k8s://ftp://host",
    "mesos://a:1",
  ])("rejects %j", (text) => {
    expect(() => parseMaster(text)).toThrow(expect.objectContaining({ code: "INVALID_OPTION" }));
  });
});
