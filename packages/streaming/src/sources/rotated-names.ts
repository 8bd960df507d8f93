/** Tells from the name of a rotated log which names it may have had. The forms are those of logrotate(8). */

import { supportedCodecOf } from "volley/internal";

/** A counter after a dot, or a date of at least six digits after a separator. Only extensions may follow. `orders-000002.csv` has neither. */
const SUFFIX = /(?:\.|[._-]+(?!00)(?=(?:\d[._:T-]?){6}))(?=(\d[\d._:T-]*?)((?:\.[a-z]\w*)*)$)/gi;
/** A longer number is a year or a date, which no rotation changes. */
const COUNTER = /^(.*\.)(\d{1,3})((?:\.[a-z]\w*)*)$/i;

export function withoutCompression(path: string): string {
  return supportedCodecOf(path) === undefined ? path : path.slice(0, path.lastIndexOf("."));
}

/**
 * Returns the names to which `path` adds a number, a date or a suffix of compression, shortest first. `app.1.log.gz` may be a
 * copy of `app.log`, but `stock-02.csv` is none of `stock-01.csv`.
 */
export function originalNames(path: string): string[] {
  const plain = withoutCompression(path);
  const names = [...plain.matchAll(SUFFIX)].flatMap(({ index, 2: extension }) => {
    const stem = plain.slice(0, index);
    return [stem, stem + extension];
  });
  return [...new Set(plain === path ? names : [...names, plain])];
}

/** Like `originalNames`, nearest first. It adds lower numbers, because `delaycompress` makes `app.log.2.gz` of `app.log.1`. */
export function formerNames(path: string): string[] {
  const plain = withoutCompression(path);
  const [, stem, number = 0, extension] = (plain !== path && COUNTER.exec(plain)) || [];
  const lower = Array.from({ length: Number(number) }, (_, n) => `${stem}${n}${extension}`);
  return [...originalNames(path), ...lower].reverse();
}
