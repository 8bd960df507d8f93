/**
 * Parses the JSON of Avro schemas.
 *
 * @see https://avro.apache.org/docs/1.12.0/specification/
 */

const PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"] as const;

export interface AvroField {
  readonly name: string;
  readonly type: AvroType;
  readonly default?: unknown;
}

/** A schema whose names are resolved. A recursive record contains itself. */
export type AvroType = (
  | { readonly kind: (typeof PRIMITIVES)[number] }
  | { readonly kind: "fixed"; readonly size: number }
  | { readonly kind: "enum"; readonly symbols: readonly string[] }
  | { readonly kind: "array" | "map"; readonly item: AvroType }
  | { readonly kind: "union"; readonly branches: readonly AvroType[] }
  | { readonly kind: "record"; readonly fields: AvroField[] }
) & {
  /** The full name of a record, an enum or a fixed type. */ readonly name?: string;
  readonly logicalType?: string | undefined;
  readonly precision?: number;
  readonly scale?: number;
};

/** Which members exist depends on `type`. */
interface Declaration extends Record<"type" | "items" | "values", unknown> {
  readonly name: string;
  readonly namespace?: string;
  readonly size: number;
  readonly symbols: string[];
  readonly fields: { name: string; type: unknown }[];
  readonly logicalType?: string;
  readonly precision: number;
  readonly scale?: number;
}

interface SchemaText {
  readonly text: string;
}

/** `references` define names that the schema uses. Throws an Error if the schema is not valid. */
export function parseAvro({ text, references }: SchemaText & { readonly references: readonly SchemaText[] }): AvroType {
  const nameToType = new Map<string, AvroType>();
  const qualify = (name: string, namespace: string) =>
    name.includes(".") || !namespace ? name : `${namespace}.${name}`;
  const parse = (schema: unknown, enclosing: string): AvroType => {
    if (Array.isArray(schema)) return { kind: "union", branches: schema.map((branch) => parse(branch, enclosing)) };
    if (typeof schema === "string") {
      const kind = PRIMITIVES.find((primitive) => primitive === schema);
      const type = kind ? { kind } : (nameToType.get(qualify(schema, enclosing)) ?? nameToType.get(schema));
      if (type === undefined) throw new Error(`the type "${schema}" is not defined`);
      return type;
    }
    const { type, name, namespace = enclosing, logicalType, precision, scale = 0, ...rest } = schema as Declaration;
    const logical = { logicalType, precision, scale };
    const define = <T extends AvroType>(unnamed: T) => {
      const named = { ...unnamed, name: qualify(name, namespace) };
      nameToType.set(qualify(name, namespace), named);
      return named;
    };
    if (type === "array" || type === "map") return { kind: type, item: parse(rest.items ?? rest.values, enclosing) };
    if (type === "enum") return define({ kind: "enum", symbols: rest.symbols });
    if (type === "fixed") return define({ kind: "fixed", size: rest.size, ...logical });
    if (type === "record" || type === "error") {
      const record = define({ kind: "record", fields: [] as AvroField[] });
      const inner = qualify(name, namespace).split(".").slice(0, -1).join(".");
      for (const field of rest.fields) record.fields.push({ ...field, type: parse(field.type, inner) });
      return record;
    }
    return PRIMITIVES.includes(type as never) ? { ...parse(type, enclosing), ...logical } : parse(type, enclosing);
  };
  for (const reference of references) parse(JSON.parse(reference.text), "");
  return parse(JSON.parse(text), "");
}
