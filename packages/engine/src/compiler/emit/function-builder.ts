/**
 * Assembles the function of one pipeline, `function (t, b, p)`: `t` is the task runtime, `b` holds the bindings (user
 * functions and constants), and `p` holds the task's inputs. The source contains no captured value and no partition
 * number, so pipelines that differ only in those share one compiled function.
 *
 * `$s` holds the number of the current error site: the operator to blame if something throws.
 */

import type { ValueInfo } from "../../analysis/function-info.js";
import type { RewrittenSources } from "../../lib/memory/pooled-arrays.js";
import type { RddNode } from "../../lineage/node.js";
import type { ScanRole } from "../../runtime/task/task-progress.js";
import { type Expression, substitute } from "../ir/expression.js";
import type { Owner } from "../ir/pipeline.js";
import { CodeWriter } from "./code-writer.js";
import { codeOf } from "./expressions.js";

export const POOL = "$pool";
/** The pipeline's `RowScan`. */
export const ROW_SCAN = "$scan";
/** The pipeline's `RowRun`. */
export const ROW_RUN = "$run";
/** The wrapper for `ArrayPool.bind`. Each binding gets its own copy of this code, so that V8 can inline it. */
const POOL_WRAPPER = `(typed, plain, original) => (...a) => { const isTyped = ${POOL}.wantsCall(); if (!isTyped && plain === original) return original(...a); try { return isTyped ? typed(...a) : plain(...a); } catch (e) { original(...a); throw e; } }`;

/** Says what `b[i]` is: an element of an operator's `bindings`, or of its `lateBindings`. */
export interface BindingRef {
  readonly owner: Owner;
  readonly index: number;
  readonly late: boolean;
}

/** Says what `p.inputs[i]` is. */
export interface InputRef {
  readonly node: RddNode;
  readonly what:
    | { readonly kind: "own" | "partition" | "cached" }
    | {
        readonly kind: "input";
        readonly input: number;
        /** The rows arrive as batches of pairs. */
        readonly pairs?: boolean;
        /** Cached partitions arrive as blocks instead of rows. */
        readonly blocks?: boolean;
      };
}

/** The function body or a loop body: its variables, and the record that its error handler reports for each site. */
class CodeBlock {
  readonly variables = new Map<string, string | undefined>();
  readonly records = new Map<number, string>();
  /** Code for the position in a file that the records have come from. */
  readonly position: string | undefined;

  constructor(position?: string) {
    this.position = position;
  }

  declaration(): string {
    return `let ${Array.from(this.variables, ([name, init]) => (init === undefined ? name : `${name} = ${init}`)).join(", ")};`;
  }

  handler(): string {
    const record = Array.from(this.records, ([site, code]) => `$s === ${site} ? ${code} : `).join("");
    const position = this.position === undefined ? "" : `, ${this.position}`;
    return `} catch (error) { throw t.failed(error, p, $s, ${record}undefined${position}); }`;
  }
}

export class FunctionBuilder {
  readonly bindings: BindingRef[] = [];
  /** See `OperatorEmitter.wrapBinding`. The keys are the names of bindings. */
  readonly bindingToWrap = new Map<string, (code: string) => string>();
  readonly inputs: InputRef[] = [];
  /** The operator of each error site. `$s` is the index plus one. */
  readonly sites: Owner[] = [];
  readonly w = new CodeWriter();
  readonly isAsync: boolean;
  readonly usesDictionaries: boolean;
  /** Describes a binding for the decision whether to copy its arguments. It is unknown if all copies must be made. */
  readonly analyzed: (owner: Owner, binding: number) => ValueInfo;
  /** Describes a binding for a check, which must not depend on the optimizations. */
  describe: FunctionBuilder["analyzed"];
  /** For variables that hold only some columns of a row: the complete row, which is what an error should show. */
  readonly completeRecords = new Map<string, Expression>();
  /** Code for the position of the current row in its file, while the loop over the rows of a reader is written. */
  rowPosition: string | undefined;
  /** Statements that the current scan runs before and after the rows of each batch. */
  readonly beforeRows = new Set<string>();
  readonly afterRows = new Set<string>();
  /** Set if the bindings take their typed arrays from `$pool`. See `Pipeline`. */
  pooledSources: readonly RewrittenSources[] | undefined;
  /** How the pipeline counts its progress. With `runtime`, code outside the function counts each row. */
  counting: "none" | "rows" | "batches" | "runtime" = "none";
  /** Undefined if its rows are quick. */
  scanRole: ScanRole | undefined;
  /** The operators of the pipeline's run, and how an asynchronous one among them gets its input. */
  runOwners: ReadonlySet<Owner> = new Set();
  runInput = (open: () => string) => open();
  /** Whether the run is told of each iterable whose elements become rows. */
  showsIterables = false;
  elidesCopies = false;
  /** For a variable that is copied, code that is true if no other row has any of its objects. */
  readonly variableToIsUnshared = new Map<string, string>();
  readonly #function = new CodeBlock();
  #scope = this.#function;
  readonly #totals: string[] = [];
  #nameCount = 0;
  #canStop = false;

  constructor(isAsync: boolean, usesDictionaries: boolean, analyzed: FunctionBuilder["analyzed"]) {
    this.analyzed = analyzed;
    this.describe = analyzed;
    this.usesDictionaries = usesDictionaries;
    this.isAsync = isAsync;
    this.#function.variables.set("$s", "0");
  }

  /** Returns a name that no other part of the source uses. */
  fresh(prefix: string): string {
    return `$${prefix}${this.#nameCount++}`;
  }

  /** Declares a variable of the whole function. */
  let(prefix: string, init?: string): string {
    const name = this.fresh(prefix);
    this.#function.variables.set(name, init);
    return name;
  }

  /** Declares a variable of the whole function that is updated for each row and often holds a number. */
  total(): string {
    const name = this.let("total", "0");
    this.#totals.push(name);
    return name;
  }

  get hasTotals(): boolean {
    return this.#totals.length > 0;
  }

  /** Declares a variable of the current loop iteration, and writes an assignment to it if `code` is given. */
  local(name: string, code?: string): string {
    this.#scope.variables.set(name, undefined);
    if (code !== undefined) this.w.line(`${name} = ${code};`);
    return name;
  }

  /**
   * Writes a loop over rows. Each iteration has its own variables and error handler. With one handler around the whole
   * loop, V8 would keep every value alive into the next iteration and allocate each double on the heap.
   */
  loop(head: string, body: () => void, tail?: string): void {
    const outer = this.#scope;
    const scope = new CodeBlock(this.rowPosition);
    this.#scope = scope;
    const lines = this.w.capture(body);
    this.#scope = outer;
    // This changes no value, but it tells V8 that a number enters the loop, so that the total stays unboxed.
    for (const total of outer === this.#function ? this.#totals : [])
      this.w.line(`${total} = typeof ${total} === "number" ? ${total} * 1 : t.order.same(${total});`);
    this.w.block(
      head,
      () => {
        if (scope.variables.size > 0) this.w.line(scope.declaration());
        if (scope.records.size === 0) this.w.paste(lines);
        else this.w.block("try", () => this.w.paste(lines), scope.handler());
      },
      tail,
    );
  }

  /** Returns the head of a `for...of` loop, which awaits each element if the pipeline is asynchronous. */
  forOf(name: string, iterable: string): string {
    return `for ${this.isAsync ? "await " : ""}(const ${name} of ${iterable})`;
  }

  binding(owner: Owner, index: number, late = false): string {
    const known = this.bindings.findIndex((ref) => ref.owner === owner && ref.index === index && ref.late === late);
    return `$b${known >= 0 ? known : this.bindings.push({ owner, index, late }) - 1}`;
  }

  input(ref: InputRef): string {
    return `p.inputs[${this.inputs.push(ref) - 1}]`;
  }

  /** Registers an error site and returns the statement that makes it the current one. */
  site(owner: Owner, record?: Expression): string {
    const site = this.sites.push(owner);
    if (record !== undefined)
      this.#scope.records.set(site, codeOf(substitute(record, (name) => this.completeRecords.get(name))));
    return `$s = ${site};`;
  }

  /** Returns a statement that runs the user's code, with the random numbers of its row if it is part of the run. */
  forRow(owner: Owner, statement: string): string {
    return this.runOwners.has(owner) ? `${ROW_RUN}.enter(); ${statement} ${ROW_RUN}.leave();` : statement;
  }

  /** Returns a statement that ends the loop over rows. */
  stop(): string {
    this.#canStop = true;
    return "break done;";
  }

  /** Returns the source. `writeEnd` writes the code that follows the loop and returns the function's result, if any. */
  finish(isGenerator: boolean, writeEnd: () => string | undefined): string {
    const loop = this.w.toString().split("\n").filter(Boolean);
    let result: string | undefined;
    const end = this.w.capture(() => {
      result = writeEnd();
    });
    const out = new CodeWriter();
    const body = () => {
      if (this.#canStop) out.block("done:", () => out.paste(loop));
      else out.paste(loop);
      out.paste(end);
      if (result !== undefined) out.line(`return ${result};`);
    };
    const head = `(${this.isAsync ? "async " : ""}function${isGenerator ? "*" : ""} (t, b, p)`;
    out.block(
      head,
      () => {
        out.line('"use strict";');
        const bind = (at: number, code: string) => `$b${at} = ${this.bindingToWrap.get(`$b${at}`)?.(code) ?? code}`;
        if (this.pooledSources !== undefined) {
          out.line(`const ${POOL} = t.arrayPool(${JSON.stringify(this.pooledSources)});`);
          for (const at of this.bindings.keys())
            out.line(`const ${bind(at, `${POOL}.bind(b[${at}], ${POOL_WRAPPER})`)};`);
        } else if (this.bindings.length > 0)
          out.line(`const ${this.bindings.map((_, at) => bind(at, `b[${at}]`)).join(", ")};`);
        out.line(this.#function.declaration());
        if (this.counting === "none") return out.block("try", body, this.#function.handler());
        out.line(`const ${ROW_SCAN} = t.io.progress.startScan(${JSON.stringify(this.scanRole) ?? ""});`);
        out.block("try", body, `${this.#function.handler()} finally { ${ROW_SCAN}.end(); }`);
      },
      "})",
    );
    return out.toString();
  }
}
