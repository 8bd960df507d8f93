/** The driver's side of a user-defined function. */

import type { Analyzer } from "../analysis/analyzer.js";
import { resolveTypes } from "../analysis/schema.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { callUserFunction, scalarFunction, tryNulls, type UserFunction } from "../task/user-functions.js";
import { type SqlType, toTransfer } from "../types/sql-type.js";

let lastId = 0;

export class FunctionDefinition {
  /** The macro that queries call. It casts the arguments and the result of the function that tasks register. */
  readonly macro: string;
  readonly f: (...args: unknown[]) => unknown;
  readonly typeNames: readonly string[];
  readonly passNulls: boolean;
  readonly #isSerial: boolean;
  readonly #mayIgnoreDefault: boolean;
  #declared: Promise<UserFunction> | undefined;

  constructor(
    f: (...args: unknown[]) => unknown,
    args: readonly string[],
    returns: string,
    passNulls: boolean,
    { isSerial = false, mayIgnoreDefault = false, macro = `${GENERATED_PREFIX}udf_${++lastId}_` } = {},
  ) {
    this.macro = macro;
    this.#isSerial = isSerial;
    this.#mayIgnoreDefault = mayIgnoreDefault;
    this.passNulls = passNulls;
    this.f = f;
    this.typeNames = [returns, ...args];
  }

  /** Makes the function known to the analyzer, once per process. */
  declare(analyzer: Analyzer): Promise<UserFunction> {
    this.#declared ??= this.#declare(analyzer);
    return this.#declared;
  }

  async #declare(analyzer: Analyzer): Promise<UserFunction> {
    const [returns, ...args] = (await resolveTypes(analyzer, this.typeNames)) as [SqlType, ...SqlType[]];
    const signature = { name: `${this.macro}call`, args, returns };
    const standIn = scalarFunction(signature, () => {
      throw new Error("a user-defined function runs only on executors");
    });
    await analyzer.withConnection(async (connection) => connection.registerScalarFunction(standIn));
    const parameters = args.map((_, index) => `argument${index + 1}`);
    const casts = args.map((type, index) => toTransfer(`CAST(${parameters[index]} AS ${type.sql})`, type));
    const body = `CAST(${signature.name}(${casts.join(", ")}) AS ${returns.sql})`;
    const definition = `CREATE MACRO IF NOT EXISTS ${this.macro}(${parameters.join(", ")}) AS ${body}`;
    await analyzer.query(definition);
    return {
      ...signature,
      f: callUserFunction.bind(undefined, this.f),
      passNulls: this.passNulls,
      isSerial: this.#isSerial,
      tryNulls: this.#mayIgnoreDefault ? tryNulls.bind(undefined, this.f) : undefined,
      macro: { name: this.macro, definition },
    };
  }
}
