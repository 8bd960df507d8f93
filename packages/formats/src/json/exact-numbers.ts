/** Decides what becomes of the JSON numbers that a double does not keep. */

import { warnOnce } from "volley/internal";
import { childPath, isNumeric, parseJson, typeOfPart, type ValueType } from "volley/schema";
import { DOUBLE_DIGITS, isChanged, quoteLongNumbers, significantDigits } from "../base/long-numbers.js";

const ADVICE = "Pass a schema with z.coerce.string() to keep all digits, or with z.number() for the nearest number";

/**
 * Returns `value`, which was parsed from `text`, with the digits of each long number where `type` asks for a string.
 * A number without a declared type that has been rounded causes a warning, or a call of `reject` if that is given.
 *
 * @internal
 */
export function withExactNumbers(
  value: unknown,
  text: string,
  type: ValueType,
  reject?: (reason: string) => void,
): unknown {
  const visit = (rounded: unknown, exact: unknown, declared: ValueType, path: string): unknown => {
    if (isContainer(rounded) && isContainer(exact)) {
      const fields = declared.kind === "struct" && declared.otherFields !== "kept" ? declared.fields : undefined;
      for (const name of fields?.map((field) => field.name) ?? Object.keys(rounded)) {
        if (Object.hasOwn(rounded, name))
          rounded[name] = visit(rounded[name], exact[name], typeOfPart(declared, { name }), childPath(path, name));
      }
    }
    if (typeof rounded !== "number" || typeof exact !== "string" || isNumeric(declared.kind)) return rounded;
    if (declared.kind === "string" || declared.kind === "decimal") return exact;
    if (!isChanged(exact)) return rounded;
    // Programs differ in the last digit that they print of a double, so only a longer number is certainly not one.
    if (reject !== undefined && significantDigits(exact).length > DOUBLE_DIGITS)
      reject(
        `${path === "" ? "the line" : `field ${JSON.stringify(path)}`} has the value ${exact.slice(0, 100)}, which would be rounded. ${ADVICE}`,
      );
    else
      warnOnce(
        "PRECISION_LOST",
        `JSON input has decimals with more digits than a double holds, so they were rounded. ${ADVICE}.`,
      );
    return rounded;
  };
  const quoted = quoteLongNumbers(text);
  return quoted === text ? value : visit(value, parseJson(quoted), type, "");
}

function isContainer(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
