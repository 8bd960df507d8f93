export function rewriteLinks(
  markdown: string,
  targetOf: (path: string, isImage: boolean) => string | undefined,
): string;
