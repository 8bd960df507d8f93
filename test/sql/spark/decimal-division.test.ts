/** Compares the division of decimals with that of bigints, at the precisions where its method changes. */

import { expect, it } from "vitest";
import * as F from "volley/sql";
import { startFixture } from "../fixture.ts";

const { vc } = await startFixture();
const session = await F.SqlSession.create(vc);

function text(unscaled: bigint, scale: number): string {
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, "0");
  return `${unscaled < 0n ? "-" : ""}${scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`}`;
}

/** The extremes, and powers of 2, whose quotients end in a half. */
function valuesOf(precision: number): bigint[] {
  const limit = 10n ** BigInt(precision);
  const all = [
    1n,
    3n,
    7n,
    limit - 1n,
    limit / 7n,
    // Divided by the greatest value, one of these comes as close to a half as a quotient can.
    ...[2n, 20n, 200n, 2000n].map((part) => limit / part).filter((value) => value > 0n),
    ...Array.from({ length: 14 }, (_, index) => 2n ** BigInt(index + 6)),
  ];
  return all.filter((value) => value < limit).flatMap((value) => [value, -value]);
}

it.each([
  [12, 2, 12, 2],
  [10, 2, 8, 4],
  [18, 0, 4, 0],
  [18, 3, 12, 0],
  [16, 0, 14, 2],
  [12, 12, 3, 3],
  [17, 2, 15, 2],
  [9, 2, 8, 2],
  [10, 2, 15, 2],
])(
  "divides decimal(%i, %i) by decimal(%i, %i) exactly",
  async (leftPrecision, leftScale, rightPrecision, rightScale) => {
    const pairs = valuesOf(leftPrecision).flatMap((x) => valuesOf(rightPrecision).map((y) => [x, y] as const));
    const quotients = await session
      .createDataFrame(pairs.map(([x, y]) => ({ x: text(x, leftScale), y: text(y, rightScale) })))
      .select((c) => ({
        x: c.x.cast(`decimal(${leftPrecision}, ${leftScale})`),
        y: c.y.cast(`decimal(${rightPrecision}, ${rightScale})`),
      }))
      .select(() => ({ v: F.sparkExpr<string>`cast(x / y as string)` }))
      .collect();
    const scale = Math.min(Math.max(6, leftScale + rightPrecision + 1), 38 - (leftPrecision - leftScale + rightScale));
    const expected = pairs.map(([x, y]) => {
      const doubled = (2n * x * 10n ** BigInt(scale + rightScale)) / (y * 10n ** BigInt(leftScale));
      return text(doubled - doubled / 2n, scale);
    });
    expect(quotients.map(({ v }) => v)).toEqual(expected);
  },
);
