/**
 * The SIMD kernel, in AssemblyScript. It finds the structure of text 16 bytes at a time, as the first stages of simdjson and simdcsv
 * do. `scripts/compile-kernel.mjs` compiles it, and `src/task/kernel/layout.ts` describes its memory.
 */

export { indexCsv } from "./csv";
export { readJsonLines, tapeWords } from "./json";
