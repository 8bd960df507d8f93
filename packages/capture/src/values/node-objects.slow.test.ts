import { AsyncLocalStorage } from "node:async_hooks";
import { createHmac, createSecretKey, generateKeyPairSync, sign, verify } from "node:crypto";
import { EventEmitter } from "node:events";
import { StringDecoder } from "node:string_decoder";
import { debuglog } from "node:util";
import { captureRoundTrip } from "@volley/testkit/driver/round-trip.js";
import { expect, it } from "vitest";

it("buffers that share bytes still share them on the executor, and the rest of the pool is not sent", () => {
  const text = Buffer.from("hello");
  const head = text.subarray(0, 3);
  const tail = text.subarray(2);
  const apart = Buffer.from("apart");
  const answer = captureRoundTrip(() => {
    tail[0] = 76;
    return [text, head, apart].map(String).concat(String(text.buffer === apart.buffer), String(text.buffer.byteLength));
  });
  expect(answer()).toEqual(["heLlo", "heL", "apart", "false", "5"]);
  const whole = Buffer.alloc(4);
  const part = whole.subarray(1, 2);
  const words = new Uint16Array(whole.buffer);
  expect(
    captureRoundTrip(() => {
      words[0] = 0x4241;
      return [String(part), whole[0]];
    })(),
  ).toEqual(["B", 65]);
});

it("searchParams stays linked to its URL", () => {
  const url = new URL("http://a.b/?c=1");
  const { searchParams } = url;
  const add = (x: string) => searchParams.append("d", x);
  expect(captureRoundTrip(() => [add("2"), url.href])()).toEqual([undefined, "http://a.b/?c=1&d=2"]);
});

it("date formats keep their hour cycle", () => {
  const formats = (["h11", "h12", "h23", "h24"] as const).map(
    (hourCycle) => new Intl.DateTimeFormat("en-CA", { hour: "2-digit", hourCycle, timeZone: "UTC" }),
  );
  const midnight = () => formats.map((format) => format.format(0));
  expect(captureRoundTrip(midnight)()).toEqual(midnight());
});

it("once listeners fire once and can be removed with the original function", () => {
  const emitter = new EventEmitter();
  const heard: string[] = [];
  const listen = (x: string) => heard.push(x);
  emitter.once("a", listen).once("b", listen).on("c", listen);
  const use = () => {
    emitter.off("b", listen);
    for (const name of ["a", "a", "b", "c", "c"]) emitter.emit(name, name);
    return heard;
  };
  expect(captureRoundTrip(use)()).toEqual(["a", "c", "c"]);
});

it("string decoders and debug loggers are recreated", () => {
  const decoder = new StringDecoder("utf8");
  const log = debuglog("volley-test");
  decoder.write(Buffer.from("a"));
  const use = () => [
    decoder.write(Buffer.from("é").subarray(0, 1)),
    decoder.write(Buffer.from("é").subarray(1)),
    log.enabled,
  ];
  expect(captureRoundTrip(use)()).toEqual(["", "é", false]);
});

it("crypto keys and AsyncLocalStorage are recreated", () => {
  const secret = createSecretKey(Buffer.from("abc"));
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const storage = new AsyncLocalStorage<number>();
  const data = Buffer.from("data");
  const use = () => [
    createHmac("sha1", secret).update("a").digest("hex"),
    verify(null, data, publicKey, sign(null, data, privateKey)),
    storage.run(2, () => storage.getStore()),
  ];
  expect(captureRoundTrip(use)()).toEqual(use());
  expect(() => storage.run(1, () => captureRoundTrip(use))).toThrow(/`storage`, which is an AsyncLocalStorage/);
});

it("standard streams resolve to those of the process, and a FinalizationRegistry can be captured", () => {
  const { stdout, stderr } = process;
  const registry = new FinalizationRegistry(() => undefined);
  const use = () => {
    registry.register({}, 1);
    return [stdout === process.stdout, stderr === process.stderr];
  };
  expect(captureRoundTrip(use)()).toEqual([true, true]);
});
