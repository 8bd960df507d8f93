/** Rewrites the relative links of Markdown that is published outside the repository: the site, and the package's README. */

const CODE_OR_LINK =
  /^ *```[\s\S]*?^ *```|(!?)\[((?:[^[\]`]|`[^`]*`)*)\]\((?!\w+:|#)([^)#\s]+)(#[^)\s]*)?\)|`[^`\n]*`/gm;

/**
 * Calls `targetOf` with the path of each relative link or image, and puts the result in its place. If that is undefined,
 * a link becomes its text, and an image is removed.
 */
export function rewriteLinks(markdown, targetOf) {
  return markdown.replace(CODE_OR_LINK, (all, bang, text, path, fragment = "") => {
    if (path === undefined) return all;
    const target = targetOf(path, bang === "!");
    if (target === undefined) return bang === "!" ? "" : text;
    return `${bang}[${text}](${target}${fragment})`;
  });
}

/** Returns the URL of a file of the repository, or undefined unless GitHub Actions says where the repository is. */
export function repositoryUrl(path, isImage = false) {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository, GITHUB_SHA: commit } = process.env;
  return server && repository && commit
    ? `${server}/${repository}/${isImage ? "raw" : "blob"}/${commit}/${path}`
    : undefined;
}
