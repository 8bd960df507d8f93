/** Tests that reading rows that are class instances returns the same values as reading an array of them. */

import { expect, it } from "vitest";
import { onEveryMaster } from "../../kit/masters.ts";

class Place {
  readonly city: string;
  readonly zip: number | undefined;

  constructor(city: string, zip: number | undefined) {
    this.city = city;
    this.zip = zip;
  }

  get label(): string {
    return `${this.zip} ${this.city}`;
  }
}

class Order {
  readonly id: number;
  readonly price: number;
  readonly place: Place;
  declare note: string;

  constructor(id: number) {
    this.id = id;
    this.price = id / 4;
    this.place = new Place(`city ${id % 5}`, id % 3 === 0 ? undefined : id);
    if (id % 7 === 0) this.note = `note ${id}`;
  }

  get gross(): number {
    return this.price * 1.08;
  }

  isDear(): boolean {
    return this.price > 10;
  }
}

// Orders without a note inherit this default.
Object.defineProperty(Order.prototype, "note", { value: "none", writable: true });

const READS: Record<string, (order: Order) => unknown> = {
  fields: ({ id, price }) => id * price,
  "a field of a nested instance": (order) => order.place.city,
  "a pattern": ({ place: { city, zip = -1 } }) => `${city} ${zip}`,
  "a getter": (order) => order.gross + order.id,
  "a nested getter": (order) => order.place.label,
  "a method": (order) => order.isDear(),
  "a field that some rows inherit": (order) => order.note,
  "its class": (order) => order.constructor.name,
  "a string comparison": (order) => order.note === "none" || order.place.city === "city 1",
  "the whole row": (order) => ({ ...order, kind: order instanceof Order }),
};

onEveryMaster("instances of a class", (context) => {
  it("keep their fields, getters and methods", async () => {
    const orders = Array.from({ length: 400 }, (_, id) => new Order(id));
    const cached = context()
      .range(0, 400, 1, 2)
      .map((id) => new Order(id))
      .cache();
    for (const [name, read] of Object.entries(READS)) {
      expect(await cached.map(read).collect(), name).toEqual(orders.map(read));
      const dear = cached.filter((order) => order.price > 20);
      expect(await dear.map(read).collect(), name).toEqual(orders.filter((order) => order.price > 20).map(read));
    }
    const some = await cached.filter(({ id }) => id % 2 === 0).collect();
    expect(some).toStrictEqual(orders.filter(({ id }) => id % 2 === 0));
  });
});
