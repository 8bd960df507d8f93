import { createHash } from "node:crypto";
import { EventEmitter } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Session } from "node:inspector";
import { createRequire } from "node:module";
import { createServer, Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { fileURLToPath } from "node:url";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { captureOptions } from "@volley/testkit/driver/round-trip.js";
import { describe, expect, it, vi } from "vitest";
import { captureEnvelope } from "./capture.js";
import { Inspector } from "./inspector/inspector.js";

/** Returns the 1-based number of the first line in this file that contains `text`. */
function lineOf(text: string): number {
  const lines = readFileSync(fileURLToPath(import.meta.url), "utf8").split("\n");
  return lines.findIndex((line) => line.includes(text)) + 1;
}

function refused(root: unknown, options = captureOptions()): VolleyError {
  try {
    captureEnvelope([root], options);
  } catch (error) {
    if (VolleyError.is(error)) return error;
    throw error;
  }
  throw new Error("expected the capture to fail");
}

/** Keeps the key alive. Without keys, a WeakMap is empty and can be serialized. */
const key = {};

function revoked(target: object): object {
  const { proxy, revoke } = Proxy.revocable(target, {});
  revoke();
  return proxy;
}

/** Unserializable values: a factory, the path in the error message, and a pattern that the message must match. */
const table: Record<string, { make: () => unknown; path: string; says: RegExp }> = {
  promise: { make: () => ({ db: { ready: Promise.resolve(1) } }), path: "cfg.db.ready", says: /a promise.*await it/ },
  socket: {
    make: () => ({ db: { socket: new Socket() } }),
    path: "cfg.db.socket",
    says: /a Socket.*vc\.setup.*vc\.resource/,
  },
  server: { make: () => [createServer()], path: "cfg[0]", says: /a Server/ },
  stream: { make: () => new Map([["in", Readable.from([1])]]), path: 'cfg.get("in")', says: /a Readable/ },
  hash: { make: () => createHash("md5").update("a"), path: "cfg", says: /a Hash.*inside the function/ },
  decoder: {
    make: () => {
      const decoder = new StringDecoder();
      decoder.write(Buffer.from("é").subarray(0, 1));
      return decoder;
    },
    path: "cfg",
    says: /a StringDecoder.*End it first/,
  },
  interface: { make: () => createInterface({ input: Readable.from([]) }), path: "cfg", says: /Interface/ },
  timer: {
    make: () => {
      const timer = setTimeout(() => undefined, 1);
      clearTimeout(timer);
      return { timer };
    },
    path: "cfg.timer",
    says: /a Timeout/,
  },
  generator: {
    make: () =>
      (function* () {
        yield 1;
      })(),
    path: "cfg",
    says: /a running generator.*Collect/,
  },
  iterator: { make: () => ({ rows: new Map([[1, 2]]).entries() }), path: "cfg.rows", says: /an iterator.*Collect/ },
  weakMap: { make: () => new WeakMap([[key, 1]]), path: "cfg", says: /a WeakMap.*Map/ },
  proxy: { make: () => revoked({}), path: "cfg", says: /a revoked Proxy/ },
  blob: { make: () => new Blob(["a"]), path: "cfg", says: /a Blob.*await its `arrayBuffer/ },
  proxyOfSocket: { make: () => new Proxy({ s: new Socket() }, {}), path: "cfg.s", says: /a Socket/ },
  signal: { make: () => ({ s: new AbortController().signal }), path: "cfg.s", says: /an AbortSignal.*signal/ },
  proxyOfFunction: { make: () => revoked(() => 1), path: "cfg", says: /a revoked Proxy/ },
  mock: { make: () => ({ f: vi.fn() }), path: "cfg.f", says: /a mock function.*plain function/ },
  native: { make: () => Proxy.revocable({}, {}).revoke, path: "cfg", says: /native function/ },
};

describe("unserializable values", () => {
  for (const [name, { make, path, says }] of Object.entries(table)) {
    it(`${name}: the error includes the variable, path, location and hint`, () => {
      const cfg = make();
      const error = refused(() => cfg);
      expect(error.code).toBe("CLOSURE_CAPTURE");
      expect(error.details.variable).toBe("cfg");
      expect(error.details.path).toBe(path);
      expect(error.message).toContain(`\`${path}\``);
      expect(error.message).toMatch(says);
      expect(error.details.place?.file).toMatch(/capture-errors\.slow\.test\.ts$/);
      const line = lineOf("const error = refused(() => cfg);");
      expect(error.details.place?.line).toBe(line);
      expect(error.message).toContain(`capture-errors.slow.test.ts:${line}:`);
    });
  }

  it("suggests extracting a field that is the only one used but cannot be captured separately", () => {
    const request = {
      socket: new Socket(),
      get id() {
        return Object.keys(this).length;
      },
    };
    expect(refused((x: number) => x + request.id).message).toMatch(
      /captures `request\.socket`.*only reads `request\.id`: assign it to a variable outside/,
    );
    expect(refused(() => [request.id, request.socket.readable]).message).toMatch(/vc\.setup.*vc\.resource/);
  });

  it("rejects a class whose computed field name changes on each evaluation, without evaluating it", () => {
    let calls = 0;
    const count = () => `key${++calls}`;
    const Counted = new Function("count", "return class Counted { [count()] = count() }")(count) as new () => object;
    expect(refused(() => new Counted()).message).toMatch(/`Counted`.*field \[count\(\)\] has a computed name/);
    expect(calls).toBe(1);
  });

  it("names the helper function that captures the unserializable value", () => {
    const socket = new Socket();
    const send = (text: string) => socket.write(text);
    const error = refused((text: string) => send(text));
    const line = lineOf("const send = (text");
    expect(error.message).toMatch(
      new RegExp(
        `^\`send\` \\(used by the function passed to map\\) at .*capture-errors\\.slow\\.test\\.ts:${line}:\\d+ captures \`socket\``,
      ),
    );
    expect(error.details.path).toBe("socket");
  });

  it("rejects a detached method that uses `super` or a private name", () => {
    class Base {
      hello() {
        return 1;
      }
    }
    class Child extends Base {
      #n = 1;
      override hello() {
        return super.hello();
      }
      secret() {
        return this.#n;
      }
    }
    const { hello, secret } = Child.prototype;
    expect(refused(() => hello()).message).toMatch(/super.*detached/);
    expect(refused(() => secret()).message).toMatch(/#n/);
  });

  it("rejects a class with a computed instance field, and says how to write it", () => {
    const key = "size";
    class Box {
      [key] = 1;
    }
    const { code, message } = refused(() => new Box());
    expect(code).toBe("CLOSURE_CAPTURE");
    expect(message).toMatch(/class Box, whose instance field \[key\] has a computed name.*this\[key\] = /s);
  });

  it("rejects a function that is detached from an Intl object, and says to capture the object", () => {
    const { compare } = new Intl.Collator("sv");
    const { format } = new Intl.NumberFormat("de");
    expect(refused((names: string[]) => names.sort(compare)).message).toMatch(/`compare`.*capture the object/s);
    expect(refused((n: number) => format(n)).message).toMatch(/`format`.*capture the object/s);
  });

  it("rejects a WeakMap that is read but never written, however it is accessed", () => {
    const ages = new WeakMap([[key, 1]]);
    const ageOf = (row: object) => ages.get(row);
    expect(refused((row: object) => ageOf(row)).message).toMatch(/`ageOf`.*captures `ages`, which is a WeakMap/);
    expect(refused((row: object) => Reflect.get(ages, "get").call(ages, row)).message).toMatch(/captures `ages`/);
  });

  it("rejects an instance of an unexported class of an unserializable package, naming the user's variable", () => {
    const directory = mkdtempSync(join(tmpdir(), "volley-inner-"));
    try {
      const root = join(directory, "node_modules", "wraps");
      mkdirSync(root, { recursive: true });
      writeFileSync(
        join(root, "index.js"),
        `const socket = new (require("node:net").Socket)(); function wraps(value) { return new inner.Wrapper(value, socket); }
        const inner = { Wrapper: function (value) { this.held = value; } };
        inner.Wrapper.prototype = Object.create(wraps.prototype, { constructor: { value: inner.Wrapper } });
        wraps.later = function (value) { const own = wraps(value); return () => wraps.open(own); };
        wraps.open = function (value) { return value instanceof inner.Wrapper ? value.held : undefined; };
        module.exports = wraps;`,
      );
      const wraps = createRequire(join(directory, "script.js"))("wraps") as {
        (value: number): object;
        later(value: number): () => number;
      };
      const wrapped = wraps(1);
      expect(refused(() => wrapped).message).toMatch(
        /captures `wrapped`, which is an instance of Wrapper, a class that/,
      );
      const later = wraps.later(1);
      expect(refused(() => later()).message).toMatch(
        /captures `later`, whose `own` \(at .*wraps\/index\.js:4:\d+\) is an instance of Wrapper/,
      );
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  it("propagates an error from the handle callback and adds the path", () => {
    class Context {}
    const vc = { inner: new Context() };
    const options = captureOptions({
      handle: (value) => {
        if (value instanceof Context)
          throw new VolleyError("CONTEXT_IN_CLOSURE", "the context is used inside a function");
        return undefined;
      },
    });
    const error = refused(() => vc.inner, options);
    expect(error.code).toBe("CONTEXT_IN_CLOSURE");
    expect(error.details.path).toBe("vc.inner");
    expect(error.message).toMatch(
      /the context is used inside a function \(vc\.inner, captured at .*capture-errors\.slow\.test\.ts/,
    );
    class Report {
      readonly context = new Context();
      get rate() {
        return Object.keys(this).length;
      }
      scale = (x: number) => x * this.rate;
    }
    expect(refused(new Report().scale, options).message).toMatch(
      /\(this\.context, captured at .*\. The function only reads `this\.rate`: assign it to a variable outside/,
    );
  });

  it("explains the failure when the process is not allowed to use the inspector", () => {
    const connect = vi.spyOn(Session.prototype, "connect").mockImplementation(() => {
      throw Object.assign(new Error("Access to this API has been restricted"), { code: "ERR_ACCESS_DENIED" });
    });
    // Pooled sessions are used first, so open enough nested sessions to require a new one.
    const held = [1, 2, 3].map(() => {
      try {
        return Inspector.open();
      } catch (error) {
        return error;
      }
    });
    connect.mockRestore();
    const failed = held.filter((one) => VolleyError.is(one, "CLOSURE_CAPTURE"));
    for (const one of held) {
      if (one instanceof Inspector) one.close();
    }
    expect(String(failed[0])).toMatch(
      /reads captured variables through node:inspector.*restricted.*without Node's permission model/,
    );
  });

  it("accepts an emitter with listeners", () => {
    const emitter = new EventEmitter();
    emitter.on("x", () => undefined);
    expect(captureEnvelope([() => emitter], captureOptions()).rootCount).toBe(1);
  });

  it("names the variable that makes a capture take seconds", () => {
    const schema = Array.from({ length: 120 }, (_, n) => () => n);
    let time = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => (time += 4000));
    const { warnings } = captureEnvelope([() => schema.length], captureOptions());
    clock.mockRestore();
    expect(warnings.map(({ message }) => message)).toEqual([
      expect.stringMatching(/^The function passed to map captures `schema`, which contains 120 functions: .* took 4 s/),
    ]);
  });
});
