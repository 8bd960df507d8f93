/** Seeded data sets. The recorded answers depend on them, so run `npm run record ml` after a change. */

import { gaussian, seededRandom } from "../../../examples/data/seeded-random.ts";

const random = seededRandom(30);
const pick = <T>(values: readonly T[]): T => values[Math.floor(random() ** 2 * values.length)]!;
/** Rounding makes the data the same on every platform, whatever the last bits of its logarithms and cosines. */
const noise = () => Math.round(gaussian(random) * 1000) / 1000;
const times = <T>(length: number, create: (index: number) => T) => Array.from({ length }, (_, index) => create(index));

/** Correlated features of different scales, one that is mostly zero, and one that is constant. */
const table = times(600, (index) => {
  const [a, b, c] = [noise(), noise(), noise()];
  const rare = random() < 0.3 ? 1 + Math.abs(noise()) : 0;
  const score = 1.5 * a - b + 0.8 * rare + a * c;
  const scores = [score + noise(), b + noise(), c - a + noise()];
  return {
    features: [a, 100 + 20 * (b + a), 0.01 * c, rare, noise(), 7],
    amount: 3 + score + noise() / 2,
    label: Number(score + noise() > 0.4),
    kind: scores.indexOf(Math.max(...scores)),
    fold: index % 3,
  };
});

/** More features than linear regression solves from one pass. */
const wide = times(400, () => {
  const features = times(300, () => (random() < 0.1 ? noise() : 0));
  return { features, amount: 2 + 3 * features[0]! - features[7]! + features[299]! + noise() / 4 };
});

const WORDS = ["the", "of", "and", "Volley", "spark", "größe", "数据", "🙂", "a", "abcd", "abcde", "abcdef", "abcdefg"];

const records = times(120, (index) => {
  const words = times(1 + (index % 7), () => pick(WORDS));
  const counts = times(5, (feature) => Math.floor(random() * (feature === index % 3 ? 5 : 2)));
  return {
    country: pick(["fr", "de", "us", "jp", "br"]),
    category: pick([0, 1, 2, 4]),
    age: index % 9 === 1 ? null : Math.round(40 + 10 * noise()),
    height: noise(),
    text: index === 2 ? " Two  spaces\tand a tab  " : index === 3 ? "" : words.join(" "),
    words,
    items: [...new Set(times(4, () => pick(["bread", "milk", "eggs", "jam", "tea", "salt"])))],
    counts,
    flags: counts.map((count) => Number(count > 0)),
    label: index % 3,
  };
});

const CENTERS = times(6, () => times(4, () => 6 * noise()));
const blobs = times(600, (index) => ({
  features: CENTERS[index % 6]!.map((value) => value + noise()),
  cluster: index === 0 ? 6 : index % 11 === 0 ? 0 : index % 6,
}));

const [users, items] = [times(60, () => times(3, noise)), times(40, () => times(3, noise))];
const ratings = users.flatMap((ofUser, user) =>
  items.flatMap((ofItem, item) => {
    const rating = ofUser.reduce((total, value, index) => total + value * ofItem[index]!, noise() / 10);
    return random() < 0.5 ? [{ user, item, rating, plays: Math.ceil(Math.abs(3 * rating)) }] : [];
  }),
);

/** Predictions with tied scores. */
const scored = times(500, () => {
  const score = Math.round(10 * noise()) / 10;
  const label = Number(score + noise() > 0.3);
  const kind = pick([0, 1, 2]);
  const weights = times(3, (index) => random() + Number(index === kind) / 2);
  const total = weights[0]! + weights[1]! + weights[2]!;
  return {
    label,
    score,
    rawPrediction: [-score, score],
    kind,
    prediction: weights.indexOf(Math.max(...weights)),
    probability: weights.map((weight) => weight / total),
  };
});

/** Adds fractional weights, of which some are 0. */
const weighted = <T>(rows: readonly T[]) => rows.map((row, index) => ({ ...row, weight: ((index * 7) % 11) / 4 }));

/** The categories of the first feature have no useful order. The second feature is more often missing in class 2. */
const messy = times(1500, (index) => {
  const [category, x, y] = [Math.floor(random() * 12), noise(), noise()];
  const isMissing = random() < 0.25;
  const effect = [2, -1, 0.5, -2, 1, 0][category % 6]!;
  const scores = [effect + noise(), x + y + noise(), 2 * Number(isMissing) - 0.5 + noise()];
  return {
    features: [category, isMissing ? Number.NaN : x, y],
    amount: 2 * effect + (isMissing ? 3 : x) + y + noise() / 2,
    label: Number(scores[0]! + scores[2]! > 0.5),
    kind: scores.indexOf(Math.max(...scores)),
    isHeldOut: index % 3 === 0,
  };
});

export const DATA = {
  table: weighted(table),
  wide: weighted(wide),
  records: weighted(records),
  blobs: weighted(blobs),
  ratings,
  scored: weighted(scored),
  messy,
};
