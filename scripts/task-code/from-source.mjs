/** Pass this file to Node's `--import`, after tsx, to run the libraries from their sources. */
import { registerHooks } from "node:module";
import { load, resolve } from "./source-hooks.mjs";

registerHooks({ load, resolve });
