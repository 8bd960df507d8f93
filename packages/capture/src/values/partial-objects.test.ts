import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { captureOptions, captureRoundTrip, deserializeHost, envelopeOf } from "@volley/testkit/driver/round-trip.js";
import { expect, it } from "vitest";

const socket = new Socket();

class Service {
  readonly socket = new Socket();
  rate = 3;
  seen = 0;
  #hidden = 1;
  scale = (x: number) => x * this.rate;
  note(x: number) {
    this.seen++;
    return this.times(x) + this.seen;
  }
  times(x: number) {
    return x * this.rate;
  }
  send(text: string) {
    return this.socket.write(text);
  }
  secret() {
    return this.#hidden;
  }
  jobs() {
    return {
      field: () => this.rate,
      method: (x: number) => [this.note(x), this.note(x), this.seen],
      socket: () => this.send("a"),
      hidden: () => this.secret(),
      ownHidden: () => this.#hidden,
      whole: () => Object.keys(this),
    };
  }
}

it("serializes only the used members of an unserializable object", () => {
  const service = new Service();
  const { field, method } = service.jobs();
  expect(captureRoundTrip(service.scale)(2)).toBe(6);
  expect(captureRoundTrip(field)()).toBe(3);
  expect(captureRoundTrip(method)(2)).toEqual([7, 8, 2]);
  expect(captureRoundTrip(() => [service.rate, service.times(1)])()).toEqual([3, 3]);
  const both = captureRoundTrip({ field, note: () => service.note(1) });
  expect([both.note(), both.field()]).toEqual([4, 3]);
});

it("rejects the object if functions use an unserializable member or the whole object", () => {
  const { socket, whole } = new Service().jobs();
  for (const fn of [socket, whole]) expect(() => captureRoundTrip(fn)).toThrow(/`this\.socket`, which is a Socket/);
});

it("serializes an instance without its unused members if functions need the class", () => {
  const { hidden, ownHidden, whole } = new Service().jobs();
  expect([captureRoundTrip(hidden)(), captureRoundTrip(ownHidden)()]).toEqual([1, 1]);
  expect(() => captureRoundTrip([hidden, whole])).toThrow(/`this\.socket`, which is a Socket/);
  const request = {
    socket: new Socket(),
    list: [1],
    get size() {
      return this.list.length;
    },
  };
  expect(captureRoundTrip(() => request.size)()).toBe(1);
  expect(() => captureRoundTrip(() => [request.size, request.socket])).toThrow(/`request\.socket`, which is a Socket/);
});

it("serializes a class with unserializable driver-only methods, and throws if one of them is called", () => {
  const socket = new Socket();
  const open = () => socket.address();
  class Person {
    static load = () => new Person(String(open()));
    readonly name: string;
    constructor(name: string) {
      this.name = name;
    }
    save() {
      return socket.write(this.name);
    }
    greet() {
      return `hello ${this.name}`;
    }
  }
  const people = [new Person("Ada")];
  const greet = captureRoundTrip((name: string) => [...people, new Person(name)].map((one) => one.greet()));
  expect(greet("Bob")).toEqual(["hello Ada", "hello Bob"]);
  expect(() => captureRoundTrip(() => people[0]?.save())()).toThrow(/captures `socket`, which is a Socket/);
  expect(() => captureRoundTrip(() => [people, socket])).toThrow(/captures `socket`, which is a Socket/);
});

it("serializes the used members of a namespace function, or the whole function if it is called", () => {
  const tools = Object.assign((x: number) => -x, { twice: (x: number) => 2 * x, open: () => new Socket() });
  const library = Object.assign(() => 0, { tools, socket: new Socket(), close: () => library.socket.end() });
  expect(captureRoundTrip(() => library.tools.twice(2))()).toBe(4);
  const [twice, called] = captureRoundTrip([() => tools.twice(2), () => tools(2)] as const);
  expect([twice(), called()]).toEqual([4, -2]);
});

it("serializes a serializable object whole, even if another function uses only part of it", () => {
  const { field } = new Service().jobs();
  const settings = { depth: 2, width: 3 };
  const [depth, all] = captureRoundTrip([() => settings.depth + field(), () => settings] as const);
  expect([depth(), all()]).toEqual([5, settings]);
  class Counter {
    readonly kind = "counter";
    count = 0;
    add(n: number) {
      this.count += n;
    }
  }
  const counter = new Counter();
  const handle = (value: object) => (value === counter ? { type: "counter", data: { id: 1 } } : undefined);
  const envelope = envelopeOf([() => [field(), counter.add(1)]], captureOptions({ handle }));
  const made = { add: () => "of the executor" };
  const [both] = envelope.deserialize([0], deserializeHost({ handle: () => made })) as [() => unknown];
  expect(both()).toEqual([3, "of the executor"]);
});

it("serializes a proxy with its traps, or only its real members if the target is unserializable", () => {
  const settings = new Proxy({ rate: 3, socket }, { get: (it, key) => Reflect.get(it, key) ?? "none" });
  expect(captureRoundTrip(() => settings.rate)()).toBe(3);
  const zone = () => (settings as unknown as { zone: string }).zone;
  expect(() => captureRoundTrip(zone)).toThrow(/captures `settings.socket`, which is a Socket/);
  const doubling = new Proxy({ rate: 3 }, { get: (it, key) => 2 * (Reflect.get(it, key) as number) });
  expect(captureRoundTrip(() => doubling.rate)()).toBe(6);
});

it("serializes the current values of a request's accessors", () => {
  const request = new IncomingMessage(socket);
  request.headers = { "x-rate": "3" };
  request.url = "/a";
  expect(captureRoundTrip((x: number) => x * Number(request.headers["x-rate"]) + (request.url ?? "").length)(2)).toBe(
    8,
  );
  expect(() => captureRoundTrip(() => request.setTimeout(1))).toThrow(
    /`request`.* an IncomingMessage .*to variables outside/,
  );
});
