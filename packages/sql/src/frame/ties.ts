/**
 * The part of order.ts that breaks ties. It gives `row_number`, `ntile`, `lag`, `lead`, frames of rows and `dropDuplicates` one more key: the
 * position of the row if its input has an order, the keys of the sides after a join, and otherwise a hash of the columns that cannot vary.
 *
 * The key is computed below the first window, and passed up as a column. Later windows therefore agree with that one,
 * whichever columns the steps between them add or remove.
 */

import type { Analyzer } from "../analysis/analyzer.js";
import { GENERATED_PREFIX, INPUT_POSITION, quoteName } from "../base/sql-text.js";
import { followsInputOrder, separatesTies, traitsOfTree } from "../expression/footprint.js";
import {
  columnReference,
  type ExpressionTree,
  findAll,
  groupsByAll,
  isExpression,
  isSelect,
  type OrderTree,
  ownExpressions,
  type QueryTree,
  rewrite,
  rewriteChildren,
  type SelectTree,
  selectTree,
  type TableTree,
} from "../logical/syntax-tree.js";
import { isJoin, STAR } from "../spark/text/clauses.js";
import { sameName } from "./columns.js";
import { removesDuplicates } from "./needless-distinct.js";
import { namesReadBy, packed, rowHash } from "./row-hash.js";
import {
  ascending,
  distinctOf,
  groupKeys,
  keysOfWindow,
  ordersOf,
  type RowOrder,
  withCompleteOrder,
} from "./row-order.js";

const TIE = `${GENERATED_PREFIX}tie`;
const TIE_COLUMN = columnReference(TIE);
const WITHOUT_TIE = { ...STAR, exclude_list: [TIE] };

/** How a SELECT gets its key. */
interface Tie {
  /** The key, as the select list can read it. */
  readonly key: ExpressionTree;
  /** Set if a subquery around the FROM clause has to compute the column TIE, from this expression. */
  readonly computed?: ExpressionTree;
  /** Whether it is known to be a BIGINT that is never null. */
  readonly isInteger?: boolean;
  /** Set if the key consists of the columns TIE of these sides of a join. */
  readonly sides?: readonly TableTree[];
}

export async function withoutTies(
  tree: QueryTree,
  order: RowOrder,
  analyzer: Analyzer,
  isFollowed: boolean,
): Promise<QueryTree> {
  const plan = new TiePlan(order, analyzer);
  for (const select of findAll(tree, isSelect)) {
    if ((removesDuplicates(select) || tiedWindows(select).length > 0) && canChange(select)) await plan.add(select);
  }
  if (isFollowed) await plan.addSorts(tree);
  return plan.apply(tree);
}

const nameOf = ({ alias, table_name: name = "" }: TableTree) => alias || name;

/**
 * Returns the tables whose rows a join combines, if each can get the column TIE. A natural join would match that column, and
 * a subquery in SQL text may be lateral.
 */
function sidesOf(table: TableTree): TableTree[] | undefined {
  if (!isJoin(table)) {
    const isOfDataFrame = table.type === "SUBQUERY" && /^(left|right)$/.test(table.alias);
    return isOfDataFrame || table.type === "BASE_TABLE" ? [table] : undefined;
  }
  if (!/^(REGULAR|CROSS)$/.test(table.ref_type) || table.alias) return undefined;
  const left = sidesOf(table.left);
  const right = /^(SEMI|ANTI)$/.test(table.join_type) ? [] : sidesOf(table.right);
  return left && right && [...left, ...right];
}

/** An item without an alias is named after its SQL, which therefore must not change. */
function tiedWindows(select: SelectTree): ExpressionTree[] {
  const items = select.select_list.filter(({ alias }) => alias);
  return ownExpressions({ ...selectTree(STAR), select_list: items }).filter(
    (node) => separatesTies(node) && !followsInputOrder(node) && !/^EXPR_\w+_RANGE/m.test(`${node.start}\n${node.end}`),
  );
}

/** DuckDB's own forms of the star, such as `COLUMNS(*)`, would also see the column TIE. */
function canChange(select: SelectTree): boolean {
  const isOwnStar = (item: ExpressionTree) => item.class === "STAR" && item.columns;
  return select.from_table.type !== "EMPTY" && !select.select_list.some(isOwnStar);
}

class TiePlan {
  readonly #order: RowOrder;
  readonly #analyzer: Analyzer;
  readonly #selectToTie = new Map<object, Tie>();
  readonly #sideToTie = new Map<object, Tie>();
  /** The queries that pass their key on, as their last column. */
  readonly #carriers = new Set<object>();
  /** The sorts whose order a position follows. */
  readonly #sorts = new Set<object>();

  constructor(order: RowOrder, analyzer: Analyzer) {
    this.#order = order;
    this.#analyzer = analyzer;
  }

  async add(select: SelectTree): Promise<void> {
    if (!this.#selectToTie.has(select)) this.#selectToTie.set(select, await this.#tieOf(select));
  }

  /** Breaks the ties of the sorts that decide the order of a query's rows. Returns false if those rows have no order. */
  async addSorts(query: QueryTree): Promise<boolean> {
    const sorts = this.#order.reorderingQueries([query]);
    if (sorts.some((sort) => ordersOf(sort).length === 0)) return false;
    for (const sort of sorts) {
      this.#sorts.add(sort);
      if (this.#takesKey(sort)) await this.add(sort);
    }
    return true;
  }

  async #tieOf(select: SelectTree): Promise<Tie> {
    if (this.#groups(select) && !removesDuplicates(select)) {
      const call = await this.#parse("row(NULL)");
      const keys = groupKeys(select, (item) => this.#readsGroup(item)).map((expression) => ({ expression }));
      const key = { ...call, arguments: [...(call.arguments ?? []), ...keys] };
      if (!groupsByAll(select)) return { key };
      // With GROUP BY ALL, an item cannot have both aggregates and keys.
      return { key: { ...(await this.#parse("any_value(0)")), arguments: [{ expression: key }] } };
    }
    const from = select.from_table;
    const read = namesReadBy(select);
    if (!isJoin(from)) return this.#tieOfTable(from, read);
    // A hash of all columns would compute those that no later step uses, and it would ignore the order of a sorted side.
    const sides = read === undefined || this.#carriers.has(select) ? sidesOf(from) : undefined;
    if (sides === undefined) return { key: await this.#parse(rowHash(this.#order.columns.ofTable(from), read)) };
    for (const side of sides) this.#sideToTie.set(side, await this.#tieOfTable(side));
    const sortedFirst = sides.toSorted((a, b) => Number(this.#isSorted(b)) - Number(this.#isSorted(a)));
    const keys = sortedFirst.map((side) => `${quoteName(nameOf(side))}.${TIE}`);
    return { key: await this.#parse(packed(keys)), sides };
  }

  /** `read` are the names that the reader of the table uses, unless it has a star. */
  async #tieOfTable(table: TableTree, read?: readonly string[]): Promise<Tie> {
    const input = this.#order.queryOf(table);
    if (input !== undefined && this.#canCarry(input)) {
      this.#carriers.add(input);
      await this.add(input);
      return { key: TIE_COLUMN };
    }
    if (input === undefined || (await this.addSorts(input)) || (await this.#addBranches(input)))
      return { key: TIE_COLUMN, computed: await this.#parse(`${INPUT_POSITION}()`), isInteger: true };
    const columns = this.#order.columns.ofTable(table);
    const isInteger = columns.every(({ variation }) => variation === "fixed");
    return { key: TIE_COLUMN, computed: await this.#parse(rowHash(columns, read)), isInteger };
  }

  /** Whether a sort decides the order of a table, or that of a side of the join that it reads. */
  #isSorted(table: TableTree): boolean {
    const query = this.#order.queryOf(table);
    return this.#order.reorderingQueries(query === undefined ? [] : [query]).some((each) => {
      const sides = this.#selectToTie.get(each)?.sides ?? [];
      return ordersOf(each).length > 0 || sides.some((side) => this.#isSorted(side));
    });
  }

  /**
   * The branches of a union follow each other, even if one has no order of its own. That one is sorted by its values, unless
   * they are random. Returns whether the rows then have an order.
   */
  async #addBranches(query: QueryTree): Promise<boolean> {
    const { columns } = this.#order;
    const branches = this.#order.reorderingQueries([query]);
    const canBeSorted = (branch: QueryTree) =>
      (isSelect(branch) ? columns.ofTable(branch.from_table) : columns.ofQuery(branch)).every(
        ({ variation }) => variation !== "random",
      );
    const unordered = branches.filter((branch) => ordersOf(branch).length === 0);
    if (!this.#readsUnion(query, branches) || !unordered.every(canBeSorted)) return false;
    for (const branch of branches) {
      if (unordered.includes(branch)) this.#sorts.add(branch);
      else await this.addSorts(branch);
    }
    return true;
  }

  /** Whether the rows come from a union, and none of the queries `reordering` is in between. */
  #readsUnion(query: QueryTree, reordering: readonly QueryTree[]): boolean {
    const [input, another] = reordering.includes(query) ? [] : this.#order.inputsOf(query);
    return another !== undefined || (input !== undefined && this.#readsUnion(input, reordering));
  }

  /** Whether a query has a window or a join, or reads one, and neither adds nor reorders rows after that. */
  #canCarry(query: QueryTree): query is SelectTree {
    if (!isSelect(query) || !canChange(query) || ordersOf(query).length > 0 || distinctOf(query) !== undefined)
      return false;
    const own = ownExpressions(query);
    if (own.some((node) => traitsOfTree(node, this.#analyzer.functions).includes("generator"))) return false;
    if (own.some((node) => node.class === "WINDOW" && keysOfWindow(node).length > 0)) return true;
    if (this.#groups(query)) return false;
    if (isJoin(query.from_table)) return sidesOf(query.from_table) !== undefined;
    const input = this.#order.queryOf(query.from_table);
    return input !== undefined && this.#canCarry(input);
  }

  /** Whether the ties of a sort can follow the order of its own input. */
  #takesKey(sort: QueryTree): sort is SelectTree {
    const isComplete = ordersOf(sort).some(({ expression }) => expression.class === "STAR");
    return isSelect(sort) && canChange(sort) && distinctOf(sort) === undefined && !isComplete;
  }

  #readsGroup(tree: object): boolean {
    const has = (node: ExpressionTree) => traitsOfTree(node, this.#analyzer.functions);
    return findAll(tree, isExpression).some((node) => has(node).includes("aggregate") || has(node).includes("window"));
  }

  #groups(select: SelectTree): boolean {
    const isAggregate = (node: ExpressionTree) => traitsOfTree(node, this.#analyzer.functions).includes("aggregate");
    return select.group_expressions.length > 0 || groupsByAll(select) || ownExpressions(select).some(isAggregate);
  }

  async #parse(expression: string): Promise<ExpressionTree> {
    const { select_list: items } = (await this.#analyzer.parse(`SELECT ${expression}`)) as SelectTree;
    return items[0] as ExpressionTree;
  }

  async apply(tree: QueryTree): Promise<QueryTree> {
    if (this.#selectToTie.size + this.#sorts.size === 0) return tree;
    const template = (await this.#analyzer.parse("FROM (SELECT 1) ORDER BY COLUMNS(*)")) as SelectTree;
    const asTable = (node: SelectTree, like: TableTree): TableTree => ({
      ...template.from_table,
      alias: nameOf(like),
      subquery: { ...template.from_table.subquery, node },
    });
    const readers = new Set<object>(
      Array.from(this.#selectToTie.keys(), (select) => (select as SelectTree).from_table),
    );
    const replace = (node: object): object | undefined => {
      const side = this.#sideToTie.get(node);
      if (side !== undefined) {
        const table = rewriteChildren(node as TableTree, replace);
        return side.computed === undefined ? table : asTable(keyedRows(table, side.computed), table);
      }
      const commonTable = "table_name" in node ? this.#order.queryOf(node as TableTree) : undefined;
      // A common table that carries the key may have other readers.
      if (commonTable !== undefined && this.#carriers.has(commonTable) && !readers.has(node))
        return asTable(selectTree(WITHOUT_TIE, node as TableTree), node as TableTree);
      const tie = this.#selectToTie.get(node);
      if (tie !== undefined) return this.#withTie(node as SelectTree, tie, replace, asTable);
      if (!this.#sorts.has(node)) return undefined;
      return withCompleteOrder(rewriteChildren(node as QueryTree, replace), ordersOf(template)[0] as OrderTree);
    };
    return rewrite(tree, replace);
  }

  #withTie(
    original: SelectTree,
    { key, computed, isInteger = false, sides = [] }: Tie,
    replace: (node: object) => object | undefined,
    asTable: (node: SelectTree, like: TableTree) => TableTree,
  ): SelectTree {
    const windows = new Set<object>(tiedWindows(original));
    const withKey = (node: object): object | undefined => {
      if (!isExpression(node) || !windows.has(node)) return replace(node);
      const window = rewriteChildren(node, withKey);
      return { ...window, orders: [...(window.orders ?? []), ascending(key)] };
    };
    const select = rewriteChildren(original, withKey);
    const from = select.from_table;
    const keyedTables = key === TIE_COLUMN ? [from] : sides;
    const items = select.select_list.map((item) => {
      if (removesDuplicates(original) && item.function_name === "first") return firstBy(item, key, isInteger);
      const hasTie = (table: TableTree) => !item.relation_name || sameName(nameOf(table), item.relation_name);
      return item.class === "STAR" && keyedTables.some(hasTie)
        ? { ...item, exclude_list: [...(item.exclude_list ?? []), TIE] }
        : item;
    });
    if (this.#carriers.has(original)) items.push({ ...key, alias: TIE });
    const modifiers = select.modifiers.map((modifier) =>
      this.#sorts.has(original) && modifier.orders !== undefined
        ? { ...modifier, orders: [...modifier.orders, ascending(key)] }
        : modifier,
    );
    const result = { ...select, select_list: items, modifiers };
    if (computed === undefined) return result;
    // Below the positions, a filter can still skip row groups.
    const filter = canMoveFilter(select) ? select.where_clause : null;
    const keyed = { ...keyedRows(from, computed), where_clause: filter };
    return { ...result, from_table: asTable(keyed, from), where_clause: filter === null ? select.where_clause : null };
  }
}

function keyedRows(table: TableTree, key: ExpressionTree): SelectTree {
  return { ...selectTree(STAR, table), select_list: [STAR, { ...key, alias: TIE }] };
}

/** Orders a call of `first`. With `arg_min_null`, DuckDB keeps an integer for each value instead of a sort key, which is faster. */
function firstBy(first: ExpressionTree, key: ExpressionTree, isInteger: boolean): ExpressionTree {
  if (!isInteger) return { ...first, order_bys: { ...first.order_bys, orders: [ascending(key)] } };
  const call = (name: string, ...operands: ExpressionTree[]) => ({
    ...first,
    function_name: name,
    qualified_name: { path: [name] },
    arguments: operands.map((expression) => ({ expression: { ...expression, alias: "" } })),
  });
  const values = (first.arguments ?? []).map(({ expression }) => expression);
  // `arg_min_null` widens some types. The second operand only names the type, and is not computed.
  return call("cast_to_type", call("arg_min_null", ...values, key), first);
}

/** A subquery would lose the order of the rows, and DuckDB lets a filter refer to the select list. */
function canMoveFilter({ where_clause: filter, select_list: items }: SelectTree): boolean {
  const isAlias = (name = "") => items.some(({ alias }) => sameName(alias, name));
  return findAll(filter, isExpression).every(
    (node) => node.class !== "SUBQUERY" && !(node.column_names !== undefined && isAlias(node.column_names[0])),
  );
}
