import { expect, it } from "vitest";
import { formatRows } from "../../runtime/text/format-rows.js";
import { hideCredentials, isCredential } from "./credentials.js";
import { describeRecord, describeValueAt } from "./show-value.js";

it("knows the names of credentials", () => {
  const names = [
    "password",
    "DB_PASSWORD",
    "passwordHash",
    "pwd",
    "client_secret",
    "apiKey",
    "X-Api-Key",
    "access_token",
    "Authorization",
    "cookie",
    "pass",
    "SMTP_PASS",
    "dbPass",
  ];
  expect(names.filter((name) => !isCredential(name))).toEqual([]);
  expect(
    ["key", "sortKey", "token", "secretary", "passwordLength", "bypass", "COMPASS"].filter((name) =>
      isCredential(name),
    ),
  ).toEqual([]);
  expect([15, 16].map((length) => isCredential("token", "x".repeat(length)))).toEqual([false, true]);
});

it.each([
  ['{"id":1,"password":"a\\"b","n":2}', '{"id":1,"password":[hidden],"n":2}'],
  ['in "{\\"password\\":\\"a\\\\\\"b\\",\\"n\\":2}"', 'in "{\\"password\\":[hidden],\\"n\\":2}"'],
  ["{ secret: 'a', pwd: 1234, n: 2 }", "{ secret: [hidden], pwd: [hidden], n: 2 }"],
  ['{"apiKey":"cut of', '{"apiKey":[hidden]'],
  ['{"token":"123456789012345"}', '{"token":"123456789012345"}'],
  ["at readSecret:12", "at readSecret:12"],
  ["{ db: 'postgres://app:x@db/shop', n: 2 }", "{ db: 'postgres://db/shop', n: 2 }"],
  ['"{\\"url\\":\\"https://h/a?Signature=x\\"}"', '"{\\"url\\":\\"https://h/a?[hidden]\\"}"'],
  ["GET https://h/items?page=2&q=tea gave 500", "GET https://h/items?page=2&q=tea gave 500"],
  ["https://h/a?key=x&id=7&pin=1234&page=2", "https://h/a?id=7&page=2&[hidden]"],
  ["https://h/a?id=0123456789abcdef", "https://h/a?[hidden]"],
  ["https://h/a?page=2#code=x", "https://h/a?[hidden]"],
  ['{"pass":71.5} bypass=1 pass=2', '{"pass":71.5} bypass=1 pass=2'],
  ['{"pass":1234,"db_pass":71} pass=1234', '{"pass":[hidden],"db_pass":[hidden]} pass=[hidden]'],
  ["Server=db;Password=x;Port=1", "Server=db;Password=[hidden];Port=1"],
  ['Key (id, "api_key")=(7, a(b)) already exists.', 'Key (id, "api_key")=([hidden]) already exists.'],
  ["Key (id)=(7) already exists.", "Key (id)=(7) already exists."],
])("hides the credentials of %s", (text, expected) => {
  expect(hideCredentials(text)).toBe(expected);
  expect(hideCredentials(expected)).toBe(expected);
});

it("shows the score in a field named pass", () => {
  expect(describeRecord([{ pass: 71 }, { pass: "71" }, { pass: 1234 }])).toBe(
    '[{ pass: 71 }, { pass: "71" }, { pass: [hidden] }]',
  );
});

it("hides a password in which a long value would be cut off", () => {
  expect(describeRecord(`postgres://app:${"x".repeat(300)}@db/shop`)).toBe('"postgres://db/shop"');
});

it("hides them in the records of messages, but not in those that show() prints", async () => {
  const row = { key: "k", user: { credentials: { a: 1 }, password: null }, line: '{"password":"x"}' };
  expect(describeRecord(row)).toBe(
    '{ key: "k", user: { credentials: [hidden], password: null }, line: "{\\"password\\":[hidden]}" }',
  );
  expect(describeValueAt("user.password", "x")).toBe('field "user.password" has the value [hidden]');
  expect(await formatRows([{ user: { password: "x" } }], 1)).toContain('password: "x"');
});
