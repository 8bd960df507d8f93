/** A setup file for Vitest. It fails a test whose processes have tried to connect to another machine. */
import { afterAll, afterEach } from "vitest";
import { recordSeparately, requireNoRefusals } from "./environment.mjs";

recordSeparately();
afterEach(requireNoRefusals);
afterAll(requireNoRefusals);
