/** Constants and helpers that generated functions can capture. Each may use only those above it. */

const HELPERS: Readonly<Record<string, string>> = {
  K: "const K = 3;",
  words: 'const words = ["", "a", "Bee", "Zü rich", "12", "a b  c", "😀", "a rather long one, with a comma"];',
  w: "const w = Array.from({ length: D }, (_, d) => d % 3);",
  Point: "class Point { constructor(x, y, z) { this.x = x; this.y = y; this.z = z; } }",
  hash: "const hash = (x) => (Math.floor(x % 9973) * 2654435761) % 1009;",
  same: "const same = (x) => x;",
  text: 'function text(x) { return x instanceof Date ? "Date " + +x : typeof x !== "object" || x === null ? typeof x + String(x) : (Array.isArray(x) ? "[" : "{") + Object.keys(x).sort().map((name) => name + ":" + text(x[name])) + "]"; }',
  dot: "const dot = (a, b) => { let sum = 0; for (let d = 0; d < a.length; d++) sum += a[d] * Math.floor(b[d] % 5); return sum; };",
  total: "const total = (a) => a.reduce((sum, v) => sum + v, 0);",
  add: "const add = (a, b) => a.map((v, d) => v + b[d]);",
  times: "const times = (a, k) => a.map((v) => v * k);",
  addTo: "const addTo = (a, b) => { for (let d = 0; d < D; d++) a[d] += b[d]; return a; };",
  larger: "const larger = (a, b) => (a[0] > b[0] ? a : b);",
  doubled: "function doubled(a) { return add(a, a); }",
  filled:
    "function filled(k) { const out = new Float64Array(D); for (let d = k & 1; d < D; d += 2) out[d] = k + d; return out; }",
};

/** Prepends the declarations that `code` needs. `D` is the length of every vector, and `math` holds helpers. */
export function withPrelude(code: string, dimensions: number): string {
  const members = new Set(Array.from(code.matchAll(/\bmath\.(\w+)/g), ([, name]) => name));
  let result = members.size > 0 ? `const math = { ${[...members].join(", ")} };\n${code}` : code;
  for (const [name, declaration] of Object.entries({ D: `const D = ${dimensions};`, ...HELPERS }).reverse())
    if (new RegExp(`(?<![\\w$]|[^.]\\.)${name}\\b`).test(result)) result = `${declaration}\n${result}`;
  return result;
}
