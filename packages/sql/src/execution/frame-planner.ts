import { optimize } from "../analysis/optimize.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { hasTrait } from "../expression/footprint.js";
import { type Frame, framesIn, type ScanFrame, wholeFootprint } from "../frame/node.js";
import { type OrderContext, rowsOf, withStableOrder } from "../frame/order.js";
import { namedScan } from "../frame/print.js";
import { NameGenerator } from "../logical/builder.js";
import { type LogicalPlan, namesOf, type OpaqueNode, type ScanNode } from "../logical/nodes.js";
import { scanRequests } from "../logical/scan-requests.js";
import type { StoredRows, TableScan, WholeTable } from "../sources/table.js";
import { containsVariant, encode } from "../types/exchange-encoding.js";
import type { Field } from "../types/sql-type.js";
import type { QueryBuilder } from "./query-builder.js";
import { type ResultColumn, withReturnedColumns } from "./returned-columns.js";
import type { CompiledQuery } from "./stage-runner.js";

export class FramePlanner {
  readonly #builder: QueryBuilder;
  readonly #names = new NameGenerator();
  readonly #scans = new Map<string, TableScan>();
  /** The frames that are planned apart, and whose order a later step follows. */
  readonly #followed = new Set<Frame>();
  /** The columns of the frame that is being compiled. The input of `repartition` is planned during that. */
  #result: readonly ResultColumn[] = [];

  constructor(builder: QueryBuilder) {
    this.#builder = builder;
  }

  /** Returns the logical plan of a frame that `describe` has accepted, and prepares its scans. */
  async logicalPlan(frame: Frame, mayEnlargeSplits = false): Promise<LogicalPlan> {
    const plan = await this.#optimize(frame, await this.#executable(frame));
    for (const [node, request] of scanRequests(plan)) {
      const table = this.#builder.tables.get(node.table)!;
      const { source, ...scan } = withReturnedColumns(await table.scan(request, mayEnlargeSplits), table, this.#result);
      const replaced = node.bindings.flatMap(({ name, index }) => {
        const { type } = table.columns[index]!;
        return containsVariant(type) ? `${encode(name, type)} AS ${name}` : [];
      });
      this.#scans.set(node.id, { ...scan, source: { ...source, replaced } });
    }
    return plan;
  }

  /** Like `logicalPlan`, but only to be read: it prepares no scans, and does not fix the order of the rows. */
  async optimizedPlan(frame: Frame): Promise<LogicalPlan> {
    return this.#optimize(frame, await this.#builder.printer.print(frame));
  }

  async compile(frame: Frame, mayEnlargeSplits: boolean): Promise<CompiledQuery> {
    this.#result = await this.#resultOf(frame);
    const plan = await this.logicalPlan(frame, mayEnlargeSplits);
    return { plan, scans: this.#scans, functions: await this.#builder.declareFunctions() };
  }

  /** Returns the plan that runs a query unchanged in one task. There must be no `reasonToDistribute`. */
  async compileWhole(frame: Frame, slots: number): Promise<CompiledQuery> {
    this.#result = await this.#resultOf(frame);
    const width = frame.columns.length;
    const read = new Set(framesIn(frame).flatMap((each) => (each.kind === "scan" ? each.table : [])));
    const tables = [...this.#builder.tables].filter(([id]) => read.has(id));
    const needsRequests = tables.some(([, { whole }]) => (whole as WholeTable).needsRequests);
    const requests = needsRequests
      ? [...scanRequests(await this.#optimize(frame, await this.#executable(frame)))]
      : undefined;
    const scans = new Map<string, TableScan>();
    const inputs: OpaqueNode["inputs"][number][] = [];
    const tableNames = new Map<number, string>();
    for (const [id, table] of tables) {
      const bindings = table.columns.map((_, index) => ({ name: this.#names.next(), index }));
      const node = { kind: "scan", id: this.#names.next("scan_"), table: id, bindings } as const;
      const own = requests?.filter(([scan]) => scan.table === id).map(([, request]) => request);
      scans.set(
        node.id,
        withReturnedColumns(await (table.whole as WholeTable).scan(bindings, own), table, this.#result),
      );
      const name = this.#names.next(`${GENERATED_PREFIX}input_`);
      inputs.push({ name, plan: { node, outputs: namesOf(bindings) } });
      tableNames.set(id, name);
    }
    const sql = await this.#executable(frame, tableNames);
    const columns = Array.from({ length: width }, () => this.#names.next());
    const node = { kind: "opaque", query: { sql }, columns, inputs, reason: "", step: "Query" } as const;
    return {
      plan: { node, outputs: columns },
      scans,
      functions: [],
      whole: { slots, parameters: this.#builder.parameters.of(frame) },
    };
  }

  /** Returns the names of the columns of the table that a scan reads. */
  namesOfTable({ table }: ScanNode): string[] {
    return namesOf(this.#builder.tables.get(table)!.columns);
  }

  /** Describes the order and the columns of a frame's rows, for a later step that follows that order. */
  async rowsOf(frame: Frame): Promise<StoredRows> {
    this.#followed.add(frame);
    return rowsOf(await this.#builder.printer.print(frame), await this.#orderContext(frame));
  }

  async #orderContext(root: Frame, tableNames?: ReadonlyMap<number, string>): Promise<OrderContext> {
    const tables = new Map<number | string, StoredRows>();
    for (const scan of framesIn(root).filter((frame) => frame.kind === "scan")) {
      const columns = scan.stored.map(({ name }) => ({ name, variation: "fixed" as const }));
      tables.set(
        tableNames?.get(scan.table) ?? scan.table,
        (await this.#builder.tableOf(scan).rows?.()) ?? { isUnordered: false, columns },
      );
    }
    return {
      analyzer: this.#builder.action.analyzer,
      tables,
      onUnstableDraws: () =>
        this.#builder.warn(
          "SQL_FUNCTION_CALLS",
          "rand and randn with a seed may give a row another value in each action, because their SELECT also has a join, " +
            "a grouping, a window or a subquery. Call them in a withColumn or a SELECT of their own.",
        ),
    };
  }

  async #resultOf(frame: Frame): Promise<ResultColumn[]> {
    const fields = await this.#builder.fields(frame);
    return frame.columns.map((column, index) => ({ ...column, type: (fields[index] as Field).type }));
  }

  /** Returns the whole text of a frame as DuckDB runs it. In a task, the tables have `tableNames`, by their ids. */
  async #executable(frame: Frame, tableNames?: ReadonlyMap<number, string>): Promise<string> {
    const writeScan = tableNames && ((scan: ScanFrame) => namedScan(tableNames.get(scan.table) as string, scan));
    const sql = await this.#builder.printer.print(frame, writeScan);
    const isFollowed = this.#followed.has(frame);
    if (!isFollowed && !hasTrait(wholeFootprint(frame), "ordered")) return sql;
    return withStableOrder(sql, await this.#orderContext(frame, tableNames), isFollowed);
  }

  #optimize(frame: Frame, sql: string): Promise<LogicalPlan> {
    const footprint = wholeFootprint(frame);
    const columnsOfTable = (id: number) => namesOf(this.#builder.tables.get(id)!.columns);
    const query = {
      sql,
      width: frame.columns.length,
      parameters: this.#builder.parameters.valuesOf(frame),
      names: this.#names,
      columnsOfTable,
    };
    return optimize(this.#builder.action.analyzer, {
      ...query,
      callsFunctions: hasTrait(footprint, "udf", "draw"),
      draws: hasTrait(footprint, "draw"),
    });
  }
}
