import { postEvent } from "volley/extend";
import { nanosecondsOf } from "volley/internal";
import { TypeInference } from "volley/schema";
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
import { withScalars } from "../types/changed-values.js";
import { bindParameters, type Parameters, type QueryParameter } from "../types/parameters.js";
import { containsType, isZoned, PRECISE_INSTANT, type SqlType, scalarType } from "../types/sql-type.js";
import { MS_PER_DAY } from "../types/to-js.js";
import { sqlTypeOf } from "../types/value-types.js";
import { constantsHider, scalarsOf } from "./hidden-parameters.js";

function withOtherNanoseconds(type: SqlType): SqlType {
  return withScalars(type, (scalar) => {
    if (scalar.id === "TIMESTAMP_NS") return PRECISE_INSTANT;
    return scalar.id === PRECISE_INSTANT.id ? scalarType("TIMESTAMP_NS") : scalar;
  });
}

export class QueryParameters {
  readonly #action: Action;
  readonly #nameToParameter = new Map<string, QueryParameter>();
  /** The values in the user's own SQL, by name. */
  readonly #checked = new Map<string, unknown>();
  /** The types of the parameters that contain a Date, with TIMESTAMP for it, by name. */
  readonly #dates = new Map<string, SqlType>();
  readonly #withNanoseconds: string[] = [];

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
    const inferred = new TypeInference({ subject: description, integers: true, roundsTemporal: true })
      .addAll([value])
      .type();
    const own = sqlTypeOf(inferred, `$${label}`, true);
    const isUtc = this.#action.settings.timeZone === "UTC";
    // Only a Date may also stand for a day or a local time.
    const plain = value instanceof Temporal.Instant ? own : withoutInstants(own);
    const type = isUtc ? plain : withOtherNanoseconds(plain);
    const parameter = { name, label, type, value };
    // Binding checks the value now, while the error can still name the DataFrame.
    bindParameters([parameter]);
    postEvent(this.#action.context, { kind: "secrets", values: scalarsOf(value).map(String) });
    this.#nameToParameter.set(name, parameter);
    if (!isUtc && type.sql !== own.sql) this.#dates.set(name, type);
    if (withOtherNanoseconds(type).sql !== type.sql) this.#withNanoseconds.push(name);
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

  /**
   * DuckDB compares no TIMESTAMP_NS with an instant, so a query that does not bind may need the other type for the Dates that
   * have nanoseconds. Returns whether a type has changed, which each does once.
   */
  switchNanosecondTypes(): boolean {
    const names = this.#withNanoseconds.splice(0);
    for (const name of names) {
      const parameter = this.#nameToParameter.get(name)!;
      this.#nameToParameter.set(name, { ...parameter, type: withOtherNanoseconds(parameter.type) });
      this.#dates.delete(name);
    }
    return names.length > 0;
  }

  /** Binds the Dates that a query uses as instants to TIMESTAMPTZ, and returns whether a type has changed. */
  async bindInstants(frame: Frame, printer: Printer): Promise<boolean> {
    if (this.#dates.size === 0) return false;
    const parameters = this.valuesOf(frame);
    const dates = new Map([...this.#dates].filter(([name]) => name in parameters.values));
    if (dates.size === 0) return false;
    const sql = await printer.print(frame, nullScan);
    const isDay = (value: unknown) =>
      !(value instanceof Date) || (value.getTime() % MS_PER_DAY === 0 && nanosecondsOf(value) === 0);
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
