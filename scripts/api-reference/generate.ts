/** `npm run docs`: writes the list of all methods, which is committed. Fails if TypeDoc reports a problem. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../workspace.mjs";
import { METHODS_PAGE, methodsPage } from "./methods-page.ts";
import { apiItems, convert } from "./model.ts";

const { app, project } = await convert();
app.validate(project);
writeFileSync(join(ROOT, METHODS_PAGE), methodsPage(await apiItems(project)));
console.log(`wrote ${METHODS_PAGE}`);
if (app.logger.hasErrors() || app.logger.hasWarnings()) process.exitCode = 1;
