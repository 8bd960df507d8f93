/** `npm run docs api`: writes the API reference to `docs/api`, which Git ignores. Fails if TypeDoc reports a problem. */
import { convert } from "./model.ts";

const { app, project } = await convert();
app.validate(project);
await app.generateOutputs(project);
console.log("wrote docs/api/index.html");
if (app.logger.hasErrors() || app.logger.hasWarnings()) process.exitCode = 1;
