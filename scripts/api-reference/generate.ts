/** `npm run docs`: writes the list of all methods and the reference pages, which are committed. Fails if TypeDoc reports a problem. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../workspace.mjs";
import { METHODS_PAGE, methodsPage } from "./methods-page.ts";
import { apiItems, convert } from "./model.ts";
import { referencePages } from "./reference-pages.ts";

const { app, project } = await convert();
app.validate(project);
const items = await apiItems(project);
for (const [path, text] of referencePages(items).set(METHODS_PAGE, methodsPage(items))) {
  writeFileSync(join(ROOT, path), text);
  console.log(`wrote ${path}`);
}
if (app.logger.hasErrors() || app.logger.hasWarnings()) process.exitCode = 1;
