import { expect, it } from "vitest";
import { toMessages } from "./messages.js";
import { encodeBatch } from "./record-batch.js";

const messagesOf = (...rows) => [...toMessages({}, rows)];

it("encodes a batch as Kafka's protocol guide describes it", () => {
  const messages = messagesOf(
    { key: "k", value: "", timestamp: new Date(65) },
    { value: null, timestamp: 65 + 2 ** 32, headers: { h: null } },
    { key: null, value: Uint8Array.of(7), timestamp: 0 },
  );
  const batch = encodeBatch(messages, "none", { producerId: 5n, producerEpoch: 6, firstSequence: 7 });
  const header = "0010 00000002 0000000000000041 0000000100000041 0000000000000005 0006 00000007 00000003";
  // The length, the attributes, the differences of time and offset, the key, the value and the headers, in zigzag varints.
  const records = ["0e 00 00 00 026b 00 00", "1a 00 8080808020 02 01 01 02 0268 01", "10 00 8101 04 01 0207 00"];
  expect(batch.subarray(21).toString("hex")).toBe([header, ...records].join("").replaceAll(" ", ""));
  expect([batch.readInt32BE(8), batch[16]]).toEqual([batch.length - 12, 2]);
});

it.each([{ key: "k" }, { value: 1 }, { value: "\ud800" }, { value: "", timestamp: 1.5 }, { value: "", timestamp: -2 }])(
  "refuses the row %j",
  (row) => {
    expect(() => messagesOf(row)).toThrow("kafkaSink");
  },
);
