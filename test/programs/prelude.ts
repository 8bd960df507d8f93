/** What the functions of a random program may capture. */

export function prelude(dimensions: number): string {
  return `
const D = ${dimensions}, K = 3, words = ["", "a", "Bee", "Zü rich", "12", "a b  c", "😀", "a rather long one, with a comma"];
const w = Array.from({ length: D }, (_, d) => d % 3);
let calls = 0;
const count = () => { calls++; };
class Point { constructor(x, y, z) { this.x = x; this.y = y; this.z = z; } }
const hash = (x) => (Math.floor(x % 9973) * 2654435761) % 1009;
const same = (x) => x;
const dot = (a, b) => { let sum = 0; for (let d = 0; d < a.length; d++) sum += a[d] * Math.floor(b[d] % 5); return sum; };
const total = (a) => a.reduce((sum, v) => sum + v, 0);
const add = (a, b) => a.map((v, d) => v + b[d]);
const times = (a, k) => a.map((v) => v * k);
const addTo = (a, b) => { for (let d = 0; d < D; d++) a[d] += b[d]; return a; };
const larger = (a, b) => (a[0] > b[0] ? a : b);
function doubled(a) { return add(a, a); }
function filled(k) { const out = new Float64Array(D); for (let d = k & 1; d < D; d += 2) out[d] = k + d; return out; }
const math = { hash, same, dot, total, add, times, addTo, larger, doubled, filled };`;
}
