/** One table of orders, and the ways in which people save it. */

export const ORDERS = [
  { id: 1, city: "Köln", day: "2024-09-30", amount: 1234.5 },
  { id: 2, city: "Graz", day: "2024-10-02", amount: 99 },
  { id: 3, city: "Łódź", day: "2024-10-15", amount: -250.25 },
  { id: 4, city: "Bonn", day: "2024-11-01", amount: 12000 },
];

export const TOTALS = [
  [9, 1234.5],
  [10, -151.25],
  [11, 12000],
];

type Order = (typeof ORDERS)[number];

const NAMES = ["id", "city", "day", "amount"];
const number = (locale: string, value: number) => value.toLocaleString(locale, { minimumFractionDigits: 2 });
const day = (locale: string, { day }: Order, options = {}) =>
  new Date(day).toLocaleDateString(locale, { timeZone: "UTC", ...options });
const plain = (order: Order) => Object.values(order);
const lines = (sep: string, end: string, ...rows: unknown[][]) => rows.map((row) => row.join(sep) + end).join("");
const dollars = ({ amount }: Order) => (amount < 0 ? `($${number("en-US", -amount)})` : `$${number("en-US", amount)}`);

const german = (order: Order) => [
  order.id,
  order.city,
  day("de-DE", order, { dateStyle: "medium" }),
  `${number("de-DE", order.amount)} €`,
];
const EMPTY = ["", "", "", ""];

/** The contents of each file, by its name. */
export const SAVED: Readonly<Record<string, string | Buffer>> = {
  "clean.csv": lines(",", "\n", NAMES, ...ORDERS.map(plain)),
  "german-excel.csv": `\ufeff${lines(";", "\r\n", ["Bestellungen, 2024", "", "", ""], EMPTY, NAMES, ...ORDERS.map(german), EMPTY, EMPTY)}`,
  "unicode-text.csv": Buffer.from(`\ufeff${lines("\t", "\r\n", NAMES, ...ORDERS.map(plain))}`, "utf16le"),
  "american.csv": lines(
    ",",
    "\r\n",
    NAMES,
    ...ORDERS.map((order) => [order.id, order.city, day("en-US", order), `"${dollars(order)}"`]),
  ),
  "powershell.csv": lines(
    ",",
    "\r\n",
    ["#TYPE Order"],
    ...[NAMES, ...ORDERS.map(plain)].map((row) => row.map((field) => `"${field}"`)),
  ),
  "typed-by-hand.csv": lines("|", "\r", ["ID ", "City ", "Day ", "Amount "], ...ORDERS.map(plain)),
  "array.json": JSON.stringify(ORDERS, null, 2),
  "powershell.json": Buffer.from(`\ufeff${JSON.stringify(ORDERS)}\r\n`, "utf16le").swap16(),
};
