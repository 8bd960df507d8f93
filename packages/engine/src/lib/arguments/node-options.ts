/** The syntax of NODE_OPTIONS: spaces separate arguments, except inside double quotes, where a backslash escapes. */

const ARGUMENT = /(?:"(?:\\.|[^"\\])*"|[^\s"])+/gs;
const QUOTED = /"((?:\\.|[^"\\])*)"/gs;

export function splitNodeOptions(text: string): string[] {
  const unquote = (_: string, quoted: string) => quoted.replace(/\\(.)/gs, "$1");
  return (text.match(ARGUMENT) ?? []).map((argument) => argument.replace(QUOTED, unquote));
}

export function joinNodeOptions(args: readonly string[]): string {
  const quote = (argument: string) => `"${argument.replace(/["\\]/g, "\\$&")}"`;
  return args.map((argument) => (/[\s"]/.test(argument) ? quote(argument) : argument)).join(" ");
}
