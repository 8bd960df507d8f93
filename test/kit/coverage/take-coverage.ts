/** A setup file for `npm run stress coverage`. Vitest kills its workers, so Node would not write their counts at exit. */

import { takeCoverage } from "node:v8";
import { afterAll } from "vitest";

afterAll(() => takeCoverage());
