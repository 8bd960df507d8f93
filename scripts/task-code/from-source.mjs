/** Pass this file to Node's `--import`, after tsx, to run the libraries from their sources. */
import { register } from "node:module";

register("./source-hooks.mjs", import.meta.url);
