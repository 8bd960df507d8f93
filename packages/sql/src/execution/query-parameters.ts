import { postEvent } from "volley/extend";
import { containsKind, TypeInference } from "volley/schema";
import { boundPlan, constantsOf } from "../analysis/bound-plan.js";
import { checkParameters } from "../analysis/check-parameters.js";
import { instantParameters, withInstants, withoutInstants } from "../analysis/instant-parameters.js";
import { refuseIgnoredZone, refuseInstantsAsText } from "../analysis/zone-casts.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { hasTrait } from "../expression/footprint.js";
import type { ParameterNode } from "../expression/node.js";
import { type Frame, wholeFootprint } from "../frame/node.js";
import { nullScan, type Printer } from "../frame/print.js";
import type { QueryTree } from "../logical/syntax-tree.js";
import type { Action, Table } from "../sources/table.js";
import { bindParameters, type Parameters, type QueryParameter } from "../types/parameters.js";
import { containsType, isZoned, type SqlType } from "../types/sql-type.js";
import { MS_PER_DAY } from "../types/to-js.js";
import { sqlTypeOf } from "../types/value-types.js";
import { constantsHider, scalarsOf } from "./hidden-parameters.js";

export class QueryParameters {
  readonly #action: Action;
  readonly #nameToParameter = new Map<string, QueryParameter>();
  /** The values in the user's own SQL, by name. */
  readonly #checked = new Map<string, unknown>();
  /** The types of the parameters that contain a Date, with TIMESTAMP for it, by name. */
  readonly #dates = new Map<string, SqlType>();

  constructor(action: Action) {
    this.#action = action;
  }

  /** Returns the SQL that refers to a value. */
  sql(value: unknown, label = "value"): string {
    return `$${this.add(value, { label }).name}`;
  }

  /** With `isChecked`, for a value in the user's own SQL, binding fails if it is used in a way that has no effect. */
  add(value: unknown, { label = "value", isChecked = false } = {}): ParameterNode {
    const name = `${GENERATED_PREFIX}p${this.#nameToParameter.size + 1}_`;
    const description = `the parameter $${label}`;
    const inferred = new TypeInference({ subject: description, integers: true }).addAll([value]).type();
    const type = withoutInstants(sqlTypeOf(inferred, `$${label}`));
    const parameter = { name, label, type, value };
    // Binding checks the value now, while the error can still name the DataFrame.
    bindParameters([parameter]);
    postEvent(this.#action.context, { kind: "secrets", values: scalarsOf(value).map(String) });
    this.#nameToParameter.set(name, parameter);
    if (this.#action.settings.timeZone !== "UTC" && containsKind(inferred, "date")) this.#dates.set(name, type);
    if (isChecked) this.#checked.set(name, value);
    return { kind: "parameter", name };
  }

  /** The parameters of all frames. */
  get all(): QueryParameter[] {
    return [...this.#nameToParameter.values()];
  }

  named(name: string): QueryParameter | undefined {
    return this.#nameToParameter.get(name);
  }

  of(frame: Frame): QueryParameter[] {
    return [...wholeFootprint(frame).parameters].flatMap((name) => this.named(name) ?? []);
  }

  valuesOf(frame: Frame): Parameters {
    return bindParameters(this.of(frame));
  }

  /** Returns a function that hides the values in the plan of a query. */
  hider(frame: Frame): (plan: string) => string {
    const values = this.all.map(({ value }) => value);
    return constantsHider(wholeFootprint(frame).strings, values);
  }

  /** @throws SQL_ANALYSIS if the user's SQL uses a value in a way that has no effect */
  checkUses(tree: QueryTree): void {
    if (this.#checked.size > 0) checkParameters(tree, (node) => this.#checked.get(node?.identifier ?? ""));
  }

  /** Binds the Dates that a query uses as instants to TIMESTAMPTZ, and returns whether a type has changed. */
  async bindInstants(frame: Frame, printer: Printer): Promise<boolean> {
    if (this.#dates.size === 0) return false;
    const parameters = this.valuesOf(frame);
    const dates = new Map([...this.#dates].filter(([name]) => name in parameters.values));
    if (dates.size === 0) return false;
    const sql = await printer.print(frame, nullScan);
    const isDay = (value: unknown) => !(value instanceof Date) || value.getTime() % MS_PER_DAY === 0;
    const days = new Set([...dates.keys()].filter((name) => isDay(this.#nameToParameter.get(name)?.value)));
    const names = await instantParameters(this.#action.analyzer, { sql, parameters, dates, days });
    let hasChanged = false;
    // A query around an earlier one decides again, because it may use the same Date in further places.
    for (const [name, plain] of dates) {
      const parameter = this.#nameToParameter.get(name)!;
      const type = names.includes(name) ? withInstants(plain) : plain;
      hasChanged ||= type.sql !== parameter.type.sql;
      this.#nameToParameter.set(name, { ...parameter, type });
    }
    return hasChanged;
  }

  /** Refuses SQL text that would compute with instants outside the session's time zone. */
  async checkInstants(frame: Frame, printer: Printer, tables: Iterable<Table>): Promise<void> {
    const { analyzer, settings } = this.#action;
    const isUtc = settings.timeZone === "UTC";
    const hasInstants = ({ columns }: Table) => columns.some(({ type }) => containsType(type, isZoned));
    // Outside SQL text, the operators check the types of their operands.
    const footprint = wholeFootprint(frame);
    if (!hasTrait(footprint, "text") || (isUtc && ![...tables].some(hasInstants))) return;
    const constants = await constantsOf(analyzer, this.valuesOf(frame));
    const plan = await boundPlan(analyzer, await printer.print(frame, nullScan), constants);
    refuseInstantsAsText(plan);
    if (!isUtc && hasTrait(footprint, "subquery")) refuseIgnoredZone(plan);
  }
}
