/**
 * Memoizes each kind of function in a directory of its own, below the one that the argument names.
 * stored-functions.gz has what bd6317e3 stored for this program, so do not change these functions.
 */

import { createHash } from "node:crypto";
import { EventEmitter } from "node:events";
import * as path from "node:path";
import { promisify } from "node:util";
import { VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });

class Empty {}
class Client {
  rate = 2;
  price(n) {
    return n * this.rate;
  }
  get twice() {
    return this.rate * 2;
  }
  static of() {
    return new Client();
  }
}
class Discounted extends Client {
  price(n) {
    return super.price(n) - 1;
  }
}
class Account {
  #rate;
  constructor(rate) {
    this.#rate = rate;
  }
  #apply(n) {
    return n * this.#rate;
  }
  pricer() {
    return (n) => this.#apply(n);
  }
}
class Registry {
  static #rate = 3;
  static #unit = "EUR";
  name = "main";
  static price(n) {
    return `${n * Registry.#rate} ${Registry.#unit}`;
  }
}
class PriceError extends Error {}
class Feed extends EventEmitter {}
const Anonymous = class {
  *[Symbol.iterator]() {
    yield 1;
  }
};
function Legacy() {
  this.rate = 1;
}
Legacy.prototype.price = function (n) {
  return n * this.rate;
};
function factorial(n) {
  return n < 2 ? 1 : n * factorial(n - 1);
}
const isEven = (n) => n === 0 || isOdd(n - 1);
const isOdd = (n) => n !== 0 && isEven(n - 1);

const [empty, client, discounted, legacy] = [new Empty(), new Client(), new Discounted(), new Legacy()];
const pricer = new Account(4).pricer();
const literal = {
  rate: 5,
  price(n) {
    return n * this.rate;
  },
};
const frozen = Object.freeze({ list: [1, "a", null, undefined, 2n, -0], nested: { at: new Date(7) } });
const collections = [new Map([["a", new Set([1])]]), /a+/gi, new URL("https://example.com/a"), Symbol.for("a")];
const bytes = [new Float64Array([0.5]), Buffer.from("é")];
const numbers = Array.from({ length: 5000 }, (_, n) => n / 2);
const rows = Array.from({ length: 5000 }, (_, id) => ({ id, name: `n${id}` }));
const later = promisify((n, done) => done(null, n));
const table = vc.broadcast(new Map([[1, new Client()]]));
const resource = vc.resource(() => new Client());

const FUNCTIONS = {
  plain: (n) => n + 1,
  recursive: (n) => factorial(n),
  mutual: (n) => isEven(n),
  literal: (n) => literal.price(n),
  prototype: (n) => legacy.price(n),
  empty: (n) => (empty ? n : 0),
  instance: (n) => client.price(n) + client.twice,
  static: (n) => Client.of().price(n),
  subclass: (n) => discounted.price(n),
  private: (n) => pricer(n),
  staticPrivate: (n) => Registry.price(n),
  error: (n) => new PriceError(String(n)).message,
  builtinParent: (n) => new Feed().listenerCount("a") + n,
  anonymous: (n) => [...new Anonymous(), n],
  bound: client.price.bind(client),
  frozen: (n) => frozen.list[n],
  collections: (n) => collections.length + n,
  bytes: (n) => bytes[n].length,
  numbers: (n) => numbers[n],
  rows: (n) => rows[n].name,
  promisified: (n) => later(n),
  modules: (n) => path.basename(createHash("sha256").update(String(n)).digest("hex")),
  broadcast: (n) => table.value.get(n).price(n),
  resource: async (n) => (await resource.get()).price(n),
};

for (const [name, f] of Object.entries(FUNCTIONS)) {
  const memoize = { path: path.join(process.argv[2], name) };
  await vc.parallelize([1], 1).mapAsync(f, { memoize }).collect();
}
await vc.stop();
