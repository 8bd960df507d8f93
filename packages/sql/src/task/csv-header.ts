import { VolleyError } from "volley";
import { reorderedKeys } from "volley/schema";

const BY_NAME = "To match columns by name, pass a zod schema";

/**
 * Checks the names of a schema that goes by position. They may differ from those of the header, which renames the
 * columns, but they must not suggest that the user had another order in mind.
 *
 * @throws INVALID_DATA, with both orders
 */
export function requireSchemaOrder(
  names: readonly string[],
  header: readonly string[] | undefined,
  path: string,
): void {
  const normalize = (name: string) => name.trim().toLowerCase();
  const inFile = (header ?? []).map(normalize);
  const renamed = names.filter((name, index) => normalize(name) !== inFile[index]);
  const moved = renamed.filter((name) => inFile.includes(normalize(name)));
  const reordered = reorderedKeys(names).find((name) => renamed.includes(name));
  if (moved.length < 2 && reordered === undefined) return;

  const found = header === undefined ? "is read without a header" : `has the columns ${header.join(", ")}`;
  const advice =
    reordered === undefined
      ? `List them in the order of the header. ${BY_NAME}`
      : `JavaScript moves keys such as "${reordered}" to the front of an object. Use names such as "y${reordered}"${header === undefined ? "" : `. ${BY_NAME}`}`;
  throw new VolleyError(
    "INVALID_DATA",
    `${path} ${found}, but the schema, which goes by position, has the order ${names.join(", ")}. ${advice}`,
    { details: { path } },
  );
}
