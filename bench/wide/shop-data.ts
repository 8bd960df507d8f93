/** Rows for an online shop. Each row is generated from its index, so Volley and Node get the same data. */

export interface ShopEvent {
  readonly user: string;
  readonly kind: "cart" | "purchase" | "view";
  readonly page: string;
  /** Milliseconds. */
  readonly at: number;
}

export interface Customer {
  readonly id: number;
  readonly name: string;
  readonly country: string;
}

export interface Item {
  readonly sku: string;
  readonly quantity: number;
  readonly price: number;
}

export interface Order {
  readonly id: number;
  readonly customer: number;
  readonly product: number;
  readonly amount: number;
  readonly day: string;
}

const COUNTRIES = ["AT", "BE", "CH", "DE", "DK", "ES", "FR", "IT", "NL", "NO", "PL", "SE"];

export function mixed(i: number, salt: number): number {
  let bits = Math.imul(i ^ salt, 0x9e3779b1);
  bits = Math.imul(bits ^ (bits >>> 15), 0x85ebca6b);
  return (bits ^ (bits >>> 13)) >>> 0;
}

export function eventOf(i: number): ShopEvent {
  const bits = mixed(i, 1);
  return {
    user: `user-${bits % 60_000}`,
    kind: bits % 11 === 0 ? "purchase" : bits % 5 === 0 ? "cart" : "view",
    page: `/shop/article/${bits % 997}`,
    at: 1_700_000_000_000 + (mixed(i, 2) % 86_400) * 1000,
  };
}

export function customerOf(i: number): Customer {
  return { id: i, name: `Customer ${i}`, country: COUNTRIES[mixed(i, 3) % COUNTRIES.length]! };
}

export function orderOf(i: number, customers: number): Order {
  const bits = mixed(i, 4);
  const day = 1 + (bits % 28);
  return {
    id: i,
    customer: bits % customers,
    product: mixed(i, 5) % 5000,
    amount: 1 + (bits % 900),
    day: `2024-03-${day < 10 ? "0" : ""}${day}`,
  };
}

export function itemsOf(i: number): Item[] {
  const count = 1 + (mixed(i, 6) % 4);
  return Array.from({ length: count }, (_, at) => ({
    sku: `sku-${mixed(i, 7 + at) % 20_000}`,
    quantity: 1 + at,
    price: 5 + (mixed(i, 11 + at) % 100),
  }));
}

export function logLineOf(i: number): string {
  const bits = mixed(i, 8);
  const status = bits % 50 === 0 ? 500 : bits % 9 === 0 ? 404 : 200;
  return `10.0.${bits % 256}.${(bits >>> 8) % 256} - - [12/Mar/2024:${String(bits % 24).padStart(2, "0")}:15:42 +0100] "GET /shop/${bits % 3000}/view HTTP/1.1" ${status} ${bits % 50_000}`;
}
