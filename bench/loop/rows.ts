/** The rows of an online shop. Each row follows from its index, so every process gets the same data. */

export interface Order {
  readonly id: number;
  readonly placedAt: Date;
  readonly customer: {
    readonly id: number;
    readonly name: string;
    readonly address: { city: string; country: string };
  };
  readonly items: readonly { readonly sku: string; readonly quantity: number; readonly price: number }[];
  readonly coupon: string | null;
}

export interface Click {
  readonly user: string;
  readonly kind: string;
  readonly page: string;
  readonly at: number;
}

const COUNTRIES = ["AT", "BE", "CH", "DE", "DK", "ES", "FR", "IT", "NL", "NO", "PL", "SE"];

function mixed(index: number, salt: number): number {
  let bits = Math.imul(index ^ salt, 0x9e3779b1);
  bits = Math.imul(bits ^ (bits >>> 15), 0x85ebca6b);
  return (bits ^ (bits >>> 13)) >>> 0;
}

export function orderOf(id: number): Order {
  const customer = mixed(id, 1) % 20_000;
  const address = { city: `City ${customer % 700}`, country: String(COUNTRIES[customer % COUNTRIES.length]) };
  return {
    id,
    placedAt: new Date(1_700_000_000_000 + id * 60_000),
    customer: { id: customer, name: `Customer ${customer}`, address },
    items: Array.from({ length: 1 + (mixed(id, 2) % 5) }, (_, at) => ({
      sku: `sku-${mixed(id, 3 + at) % 5000}`,
      quantity: 1 + (mixed(id, 9 + at) % 3),
      price: 5 + (mixed(id, 15 + at) % 100),
    })),
    coupon: id % 7 === 0 ? `SAVE${id % 30}` : null,
  };
}

export function clickOf(index: number): Click {
  const bits = mixed(index, 21);
  const kind = bits % 11 === 0 ? "purchase" : "view";
  return { user: `user-${bits % 30_000}`, kind, page: `/shop/article/${bits % 997}`, at: mixed(index, 22) % 86_400 };
}

export function vectorOf(index: number): number[] {
  return Array.from({ length: 128 }, (_, at) => (mixed(index, at) % 1024) / 1024);
}
