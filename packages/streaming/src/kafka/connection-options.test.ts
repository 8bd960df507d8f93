import { expect, it } from "vitest";
import { parseCluster } from "./connection-options.js";

const parse = (options) => parseCluster({ bootstrapServers: "a:1, b:2,a:1", ...options }, "f");

it("fills in the defaults", () => {
  expect(parse({})).toEqual({ servers: ["a:1", "b:2"], retryTimeoutMs: 300_000 });
  expect([true, { ca: Buffer.from("-----BEGIN") }].map((tls) => parse({ tls }).tls)).toEqual([
    {},
    { ca: "-----BEGIN" },
  ]);
  expect(parse({ sasl: { mechanism: "OAUTHBEARER", token: String } }).sasl.token).toEqual(String);
});

it.each([
  [{ bootstrapServers: "u@a:1" }, "option sasl"],
  [{ bootstrapServers: "a:1," }, "comma-separated"],
  [{ bootstrapServers: [] }, "comma-separated"],
  [{ tls: [] }, "an object"],
  [{ tls: { key: "key.pem" } }, "contents of a PEM file"],
  [{ sasl: { mechanism: "GSSAPI" } }, "mechanism must be"],
  [{ sasl: { mechanism: "PLAIN", username: "" } }, "username must be"],
  [{ sasl: { mechanism: "PLAIN", username: "u", password: String } }, "password must be"],
])("refuses %j", (options, message) => {
  expect(() => parse(options)).toThrow(message);
});
