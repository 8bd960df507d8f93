/** The entry point of a thread of the pool, which does not inherit the loader for TypeScript. */

import { tsImport } from "tsx/esm/api";

const { runChunk } = await tsImport("./programs.ts", import.meta.url);

export default runChunk;
