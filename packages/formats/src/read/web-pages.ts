/** A server may answer with its page for signing in or for an error, and with status 200. Any text parses as CSV. */

import { type VolleyContext, VolleyError } from "volley";
import { fileSystem, type InputFile } from "volley/extend";

const START_BYTES = 512;
const HTML_START = /^\s*(?:<\?xml[^>]*>\s*|<!--.*?-->\s*)*<(?:!doctype html|html|head|body)[\s>]/is;

/** Throws INVALID_DATA if one of the files is a page of HTML from an HTTP server. */
export async function refuseWebPages(context: VolleyContext, files: readonly InputFile[]): Promise<void> {
  for (const file of files.filter(({ path, codec }) => /^https?:/i.test(path) && codec === undefined)) {
    const start = await fileSystem(context).readRange(file, 0, START_BYTES);
    if (HTML_START.test(new TextDecoder().decode(start)))
      throw new VolleyError(
        "INVALID_DATA",
        `${file.path} is a page of HTML, and no CSV file. The server may want you to sign in, or the link may have expired`,
        { details: { path: file.path } },
      );
  }
}
