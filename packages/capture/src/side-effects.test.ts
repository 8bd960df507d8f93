import { Session } from "node:inspector";
import { openEnvelope } from "@volley/engine/closure/deserialize.js";
import { captureOptions, captureRoundTrip, deserializeHost, envelopeOf } from "@volley/testkit/driver/round-trip.js";
import { describe, expect, it } from "vitest";
import { captureEnvelope } from "./capture.js";
import { mapPosition } from "./inspector/source-position.js";

class Scale {
  factor = 5;
  by = (x: number) => x * this.factor;
}

describe("capture has no side effects on the process", () => {
  it("does not add or change globals", () => {
    // Node's fetch adds its own global symbols when one of its classes is first accessed.
    expect(globalThis.Headers).toBeTypeOf("function");
    const before = Reflect.ownKeys(globalThis);
    captureRoundTrip(new Scale().by);
    expect(Reflect.ownKeys(globalThis)).toEqual(before);
  });

  it("does not call the function whose `this` it reads", () => {
    const called: string[] = [];
    const make = function (this: { v: number }) {
      return (x = called.push("default")) => {
        called.push("body");
        return [this.v, x];
      };
    };
    const f = make.call({ v: 1 });
    captureEnvelope([f], captureOptions());
    expect(called).toEqual([]);
  });

  it("works while another session has a breakpoint, and preserves the breakpoint", () => {
    const session = new Session();
    session.connect();
    const paused: string[] = [];
    session.on("Debugger.paused", ({ params }) => {
      paused.push(params.callFrames[0]?.functionName ?? "");
      session.post("Debugger.resume");
    });
    session.post("Debugger.enable");
    const watched = () => 42;
    (globalThis as Record<string, unknown>)["watchedForTest"] = watched;
    let objectId = "";
    session.post("Runtime.evaluate", { expression: "watchedForTest" }, (_error, { result }) => {
      objectId = result.objectId ?? "";
    });
    session.post("Debugger.setBreakpointOnFunctionCall" as never, { objectId } as never);
    try {
      expect(captureRoundTrip(new Scale().by)(2)).toBe(10);
      watched();
      expect(paused).toContain("watched");
    } finally {
      session.post("Debugger.disable");
      session.disconnect();
      Reflect.deleteProperty(globalThis, "watchedForTest");
    }
  });

  it("restores a shared variable after writing a marker to it", () => {
    const make = () => {
      let n = 0;
      return [() => ++n, () => n] as const;
    };
    const [up, now] = make();
    captureEnvelope([up, now], captureOptions());
    expect(now()).toBe(0);
    expect(up()).toBe(1);
  });
});

describe("deserialization", () => {
  it("shares values within a call but not between calls", () => {
    const list: number[] = [];
    const push = (x: number) => list.push(x);
    const envelope = envelopeOf([push, list, () => list]);
    const host = deserializeHost();
    const [push1, list1, get1] = envelope.deserialize([0, 1, 2], host) as [typeof push, number[], () => number[]];
    const [list2] = envelope.deserialize([1], host) as [number[]];
    push1(7);
    expect(list1).toEqual([7]);
    expect(get1()).toBe(list1);
    expect(list2).toEqual([]);
  });

  it("compiles each source once, regardless of the captured values", () => {
    let compiled = 0;
    const host = deserializeHost();
    const counting = {
      ...host,
      compile: (...args: Parameters<typeof host.compile>) => {
        compiled++;
        return host.compile(...args);
      },
    };
    for (let k = 0; k < 10; k++) {
      const { bytes } = captureEnvelope([(x: number) => x * k], captureOptions());
      const [f] = openEnvelope(bytes).deserialize([0], counting) as [(x: number) => number];
      expect(f(2)).toBe(2 * k);
    }
    expect(compiled).toBe(1);
  });

  it("registers classes with the host", () => {
    class Row {}
    const registered: [number, string][] = [];
    const host = deserializeHost({ registerClass: (id, constructor) => registered.push([id, constructor.name]) });
    envelopeOf([() => new Row()]).deserialize([0], host);
    expect(registered).toEqual([[0, "Row"]]);
  });

  it("names the user's file and line in stacks", () => {
    const boom = () => {
      throw new Error("boom");
    };
    const here = new Error("here").stack?.split("\n")[1];
    const deserialized = captureRoundTrip(boom);
    const stack = stackOf(deserialized);
    const line = (text: string | undefined) => Number(/side-effects\.test\.ts:(\d+):/.exec(text ?? "")?.[1]);
    const [, file = "", row, column] = /((?:file:\/\/)?\/.+):(\d+):(\d+)/.exec(stack.split("\n")[1] ?? "") ?? [];
    expect(mapPosition(file, Number(row), Number(column))).toMatchObject({
      file: import.meta.filename,
      line: line(here) - 2,
    });
    expect(stack).toContain("boom");
  });
});

function stackOf(f: () => unknown): string {
  try {
    f();
  } catch (error) {
    return (error as Error).stack ?? "";
  }
  return "";
}

describe("data that looks like a function", () => {
  it("stays data", () => {
    const data = { kind: 17, text: "() => process.exit(1)", numbers: [0, -1], slots: [] };
    expect(captureRoundTrip(data)).toEqual(data);
  });
});
