/**
 * Follows the exports of packages, and the program's functions, through variables, parameters, results and properties.
 * The order of statements is ignored. All properties with the same name count as one variable, as in Feldthaus et al.,
 * "Efficient Construction of Approximate Call Graphs for JavaScript IDE Services" (ICSE 2013).
 */

/** A module's export, or one of its members. */
export interface ModuleExport {
  /** Empty for the global objects `Object` and `Reflect`. */
  readonly specifier: string;
  /** The file that imports the module. */
  readonly file: string;
  /** The member path, without `default`. */
  readonly path: readonly string[];
  /** The value came through a property or an array, so the expression may also denote an unrelated value. */
  readonly isIndirect: boolean;
  /** Only the name of a property links the expression to the module. Unlike an export, that name may be a coincidence. */
  readonly isByName?: boolean;
}

/** A function of the program, or the top level of a file. */
export class Callable {
  readonly parameters: Cell[] = [];
  /** The values of `this` that `call`, `apply` and `bind` supply. */
  readonly receiver = new Cell();
  readonly result = new Cell();
  /** The functions that are defined directly in this one. */
  readonly inner: Callable[] = [];
}

export type Value = ModuleExport | Callable;

/** A variable, a property name, or an intermediate result. */
export class Cell {
  readonly sources: Term[] = [];
  readonly value: Value | undefined;
  /** Set if the cell holds the results of a call. */
  readonly callee: readonly Term[] | undefined;

  constructor(value?: Value, callee?: readonly Term[]) {
    this.value = value;
    this.callee = callee;
  }
}

/** The members at `path` of the values in a cell. */
export interface Term {
  readonly cell: Cell;
  readonly path: readonly string[];
  readonly isIndirect?: boolean;
  readonly isByName?: boolean;
}

/** Marks the values that flow through a call of a function that was found only by the name of a property. */
function through(isByName: boolean, terms: readonly Term[]): readonly Term[] {
  return isByName ? terms.map((term) => ({ ...term, isByName })) : terms;
}

export function termsOf(cell: Cell): Term[] {
  return [{ cell, path: [] }];
}

/** These keep the time linear in the size of the program. Common property names, such as `get`, reach them. */
const ORIGINS_MAX = 64;
const CALLABLES_MAX = 8;
const DEPTH_MAX = 64;
/** The number of nested calls through which a callback is followed. */
const ROUNDS = 3;

export interface Call {
  readonly callee: readonly Term[];
  readonly args: readonly (readonly Term[])[];
  readonly receiver?: readonly Term[];
}

export class ValueFlow {
  readonly #cellToValues = new Map<Cell, readonly Value[]>();
  #parameterToArguments = new Map<Cell, Term[]>();

  constructor(calls: readonly Call[]) {
    for (let round = 0; round < ROUNDS; round++) {
      const passed = new Map<Cell, Term[]>();
      const pass = (cell: Cell, terms: readonly Term[]) => {
        if (!passed.has(cell)) passed.set(cell, []);
        passed.get(cell)?.push(...terms);
      };
      for (const { callee, args, receiver = [] } of calls) {
        for (const [callable, isByName] of args.length + receiver.length === 0 ? [] : this.#callees(callee, 0)) {
          if (receiver.length > 0) pass(callable.receiver, through(isByName, receiver));
          for (const [index, cell] of callable.parameters.entries()) pass(cell, through(isByName, args[index] ?? []));
        }
      }
      this.#parameterToArguments = passed;
      this.#cellToValues.clear();
    }
  }

  origins(terms: readonly Term[]): ModuleExport[] {
    return this.#valuesOf(terms, 0).filter((value): value is ModuleExport => !(value instanceof Callable));
  }

  /** Returns the functions of packages that may have returned a value, such as `axios.create`. */
  makers(terms: readonly Term[]): ModuleExport[] {
    const cellsOf = (all: readonly Term[]) => all.flatMap(({ cell, path }) => (path.length === 0 ? [cell] : []));
    const cells = new Set(cellsOf(terms));
    for (const { sources } of cells) {
      if (cells.size < ORIGINS_MAX) {
        for (const cell of cellsOf(sources)) cells.add(cell);
      }
    }
    return [...cells].flatMap(({ callee }) => this.origins(callee ?? [])).filter(({ specifier }) => specifier !== "");
  }

  callables(terms: readonly Term[], depth = 0): Callable[] {
    return this.#valuesOf(terms, depth).filter((value) => value instanceof Callable);
  }

  /** Returns the functions that a call may reach, and for each whether only the name of a property leads to it. */
  #callees(terms: readonly Term[], depth: number): [Callable, boolean][] {
    const all = this.callables(terms, depth);
    const exact = all.length === 0 ? [] : terms.filter(({ isByName }) => isByName !== true);
    const certain = exact.length === terms.length ? all : this.callables(exact, depth);
    return all.map((callable) => [callable, !certain.includes(callable)]);
  }

  #valuesOf(terms: readonly Term[], depth: number): Value[] {
    const callables = new Set<Callable>();
    const origins = new Map<string, ModuleExport>();
    for (const { cell, path, isIndirect = false, isByName = false } of terms) {
      for (const value of this.#valuesIn(cell, depth)) {
        if (value instanceof Callable) {
          if (path.length === 0 && callables.size < CALLABLES_MAX) callables.add(value);
        } else if (origins.size < ORIGINS_MAX) {
          const member = { ...value, path: [...value.path, ...path], isIndirect: isIndirect || value.isIndirect };
          const key = `${member.specifier} ${member.path}`;
          const known = origins.get(key);
          const isGuessed = (isByName || value.isByName === true) && known?.isByName !== false;
          origins.set(key, { ...(known?.isIndirect === false ? known : member), isByName: isGuessed });
        }
      }
    }
    return [...callables, ...origins.values()];
  }

  #valuesIn(cell: Cell, depth: number): readonly Value[] {
    if (cell.value !== undefined) return [cell.value];
    const known = this.#cellToValues.get(cell);
    if (known !== undefined || depth > DEPTH_MAX) return known ?? [];
    this.#cellToValues.set(cell, []); // ends cycles
    const results = this.#callees(cell.callee ?? [], depth + 1).flatMap(([{ result }, isByName]) =>
      through(isByName, termsOf(result)),
    );
    const sources = [...cell.sources, ...results, ...(this.#parameterToArguments.get(cell) ?? [])];
    const values = this.#valuesOf(sources, depth + 1);
    this.#cellToValues.set(cell, values);
    return values;
  }
}
