/** Spark's chains of readers and writers. They only collect options, and translate those to Volley's. */

import { VolleyError } from "volley";
import { isRecord, isZodSchema } from "volley/schema";
import { strptimeFormat } from "../spark/date-patterns.js";
import { words } from "../spark/text/tokens.js";
import { invalidArgument } from "./arguments.js";

export type Options = Record<string, unknown>;

const FLAGS =
  words(`enforceSchema forSpreadsheet header includeHidden inferSchema mergeSchema multiLine overwrite overwriteSchema
  recursiveFileLookup singleFile array`);
const NUMBERS = words("footer skip version");
const OTHERS =
  words(`allowedRoots badRecords basePath dateFormat emptyValue idempotencyKey invalidBytes nullValue partitionBy
  partitionOverwriteMode pathColumn pathGlobFilter replaceWhere rowsAt snapshotId timestampFormat timeZone`);

/** Spark ignores the case of an option's name. This has Volley's names by Spark's in lower case, where those differ. */
const NAMES: ReadonlyMap<string, string> = new Map([
  ...[...FLAGS, ...OTHERS].map((name) => [name.toLowerCase(), name] as const),
  ["charset", "encoding"],
  ["delimiter", "sep"],
  ["snapshot-id", "snapshotId"],
  ["timestampasof", "timestamp"],
  ["versionasof", "version"],
]);

const CSV_SYNTAX =
  words(`comment emptyValue enforceSchema escape header ignoreleadingwhitespace ignoretrailingwhitespace
  inferSchema nullValue quote quoteall sep`);
const JSON_SYNTAX = words("allowcomments allowsinglequotes allowunquotedfieldnames primitivesasstring");
const SYNTAX_OF_BOTH = words("dateFormat encoding multiLine timestampFormat");

/** Spark's default, PERMISSIVE, makes nulls of a bad record. Volley returns the same rows if there is none, and otherwise fails. */
const READ_MODES: Options = { dropmalformed: "skip", failfast: "fail", permissive: "fail" };
const SAVE_MODES: Options = {
  default: "errorIfExists",
  error: "errorIfExists",
  errorifexists: "errorIfExists",
  overwritepartitions: "overwritePartitions",
};

/** The calls that readers and writers share. As in PySpark, each changes its chain, and returns it. */
export abstract class OptionChain {
  /** Undefined until a call has begun a chain. */
  #options: Options | undefined;

  /** Chooses the format for `load` or `save`. The default is "parquet". */
  format(name: string): this {
    return this.option("format", name);
  }

  /** Sets an option of the format's method, by that name or by Spark's, in any case. A value may be text, such as "true". */
  option(name: string, value: unknown): this {
    if (typeof name !== "string") throw invalidArgument("option", "the name of an option, and its value", name);
    const own = NAMES.get(name.toLowerCase()) ?? name.toLowerCase();
    this.#options = {
      ...this.#options,
      [own]: typeof value === "string" ? fromText(own, value) : (value ?? undefined),
    };
    if (own === "emptyValue" && value === null) this.#options.emptyValue = null;
    return this;
  }

  /** Calls `option` for each entry. */
  options(options: object): this {
    if (!isRecord(options)) throw invalidArgument("options", "an object of options", options);
    this.#options ??= {};
    for (const [name, value] of Object.entries(options)) this.option(name, value);
    return this;
  }

  /** @internal Returns the format and the path for `load` or `save`, which end a chain of any length. */
  protected target<Format extends string>(
    method: string,
    formats: readonly Format[],
    options: object,
  ): [Format, unknown] {
    const { format = "parquet", path } = this.options(options).#options as Options;
    if (!formats.includes(format as Format))
      throw invalidArgument(method, `one of the formats ${formats.join(", ")}`, format);
    return [format as Format, path];
  }

  /** @internal Returns the options of a chain together with those of its last call. Without a chain, it returns those as they are. */
  protected collected<Given extends object | undefined>(
    given: Given,
    translate: (options: Options, target: Options) => Options,
  ): Given {
    if (this.#options === undefined) return given;
    const { format, path, ...options } = this.options(given ?? {}).#options as Options;
    return Object.fromEntries(
      Object.entries(translate(options, { format, path })).filter(([, value]) => value !== undefined),
    ) as Given;
  }
}

function fromText(name: string, text: string): unknown {
  const lower = text.toLowerCase();
  if (FLAGS.has(name) && (lower === "true" || lower === "false")) return lower === "true";
  if (NUMBERS.has(name) && /^\d+$/.test(text)) return Number(text);
  if (name.endsWith("Format") && !text.includes("%")) return strptimeFormat(text);
  if (name === "sep" && text === "\\t") return "\t";
  return ["format", "mode", "compression", "partitionOverwriteMode"].includes(name) ? lower : text;
}

/** Spark ignores the options of CSV's and JSON's syntax in other formats, and jobs often give one chain to several. */
function withoutOtherSyntax(format: string, options: Options): Options {
  const isOther = (name: string) => {
    if (CSV_SYNTAX.has(name)) return format !== "csv";
    if (JSON_SYNTAX.has(name)) return format !== "json";
    return SYNTAX_OF_BOTH.has(name) && !["csv", "json"].includes(format) && (format !== "text" || name !== "encoding");
  };
  return Object.fromEntries(Object.entries(options).filter(([name]) => !isOther(name)));
}

/** Returns the options of a reader. As in Spark, a CSV file has text unless `inferSchema` is set, and a schema goes by position. */
export function readOptions(format: string, given: Options): Options {
  const { mode, ...options } = withoutOtherSyntax(format, given);
  if (mode !== undefined) {
    if (!Object.hasOwn(READ_MODES, mode as string))
      throw invalidArgument("the option mode", "PERMISSIVE, DROPMALFORMED or FAILFAST", mode);
    // In other formats, only a zod schema can find a record bad.
    if (["csv", "json"].includes(format) || isZodSchema(options.schema))
      options.badRecords = READ_MODES[mode as string];
  }
  const { schema } = options;
  // Spark lets every column of a file be null.
  if (typeof schema === "string") options.schema = schema.replace(/(`[^`]*`|'[^']*')|\s+not\s+null\b/gi, "$1");
  if (format !== "csv") return options;
  if (schema === undefined)
    return { ...options, inferSchema: options.inferSchema ?? false, header: statedHeader(options) };
  const byPosition = isZodSchema(schema) ? undefined : (options.enforceSchema ?? true);
  return { ...options, header: options.header ?? false, inferSchema: undefined, enforceSchema: byPosition };
}

export function saveOptions(format: string, given: Options): Options {
  const { partitionOverwriteMode, ...options } = withoutOtherSyntax(format, given);
  const { mode, compression } = options;
  if (Object.hasOwn(SAVE_MODES, mode as string)) options.mode = SAVE_MODES[mode as string];
  if (partitionOverwriteMode !== undefined && partitionOverwriteMode !== "dynamic")
    throw invalidArgument(
      "the option partitionOverwriteMode",
      '"dynamic". Give "static" to the session',
      partitionOverwriteMode,
    );
  if (partitionOverwriteMode !== undefined && mode === "overwrite") options.mode = "overwritePartitions";
  if (compression === "none" || compression === "uncompressed")
    options.compression = format === "parquet" ? "none" : undefined;
  if (format !== "csv") return options;
  if ((options.escape ?? '"') !== '"')
    throw invalidArgument("the option escape", "a double quote, which Volley always writes", options.escape);
  return { ...options, header: statedHeader(options), escape: undefined };
}

function statedHeader({ header }: Options): unknown {
  if (header !== undefined) return header;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    'a chain for CSV must say whether the files have a header, because Spark assumes none and Volley one. Add option("header", true) or option("header", false)',
  );
}
