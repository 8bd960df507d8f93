/** Rewrites the relative links of Markdown that is published outside the repository: the site and the package. */

const CODE_OR_LINK =
  /^ *```[\s\S]*?^ *```|(!?)\[((?:[^[\]`]|`[^`]*`)*)\]\((?!\w+:|#)([^)#\s]+)(#[^)\s]*)?\)|`[^`\n]*`/gm;

/**
 * Calls `targetOf` with the path of each relative link or image, and puts the result in its place. If that is undefined,
 * a link becomes its text, and an image is removed.
 *
 * @param {string} markdown
 * @param {(path: string, isImage: boolean) => string | undefined} targetOf
 */
export function rewriteLinks(markdown, targetOf) {
  return markdown.replace(CODE_OR_LINK, (all, bang, text, path, fragment = "") => {
    if (path === undefined) return all;
    const target = targetOf(path, bang === "!");
    if (target === undefined) return bang === "!" ? "" : text;
    return `${bang}[${text}](${target}${fragment})`;
  });
}
