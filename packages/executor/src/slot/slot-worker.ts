/** Entry point of a slot thread. Imports neither HTTP nor zod, so that it starts quickly. */

import { createStageRunner, ProgramCache } from "@volley/engine/runtime/create-stage-runner.js";
import { enableLibraries } from "@volley/extend/task/load-library.js";
import { disableKeepAlive, isDebugged } from "../shared/debugging.js";
import { enableCompileCache } from "./compile-cache.js";
import { startSlot } from "./slot.js";

if (isDebugged()) disableKeepAlive();
enableCompileCache();
enableLibraries();
const programs = new ProgramCache();
startSlot((spec, envelope, host) => createStageRunner(spec, envelope, host, programs));
