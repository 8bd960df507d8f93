/** Derives from a plan what each of its scans has to read. */

import {
  type ColumnBinding,
  type Expression,
  type FieldReference,
  inputsOf,
  type LogicalNode,
  type LogicalPlan,
  type NamedExpression,
  type ScanNode,
} from "./nodes.js";

/** The part of a table that a query needs. A table may return more rows, because the query still applies its operators. */
export interface ScanRequest {
  readonly bindings: readonly ColumnBinding[];
  /** The filters directly above the scan. */
  readonly conditions: readonly Expression[];
  /** The paths of the fields that the query reads, for each struct column that it does not use as a whole. */
  readonly fields: ReadonlyMap<string, readonly (readonly string[])[]>;
  /** Set if the query needs only this many of the first rows. */
  readonly rowLimit: number | undefined;
}

export function scanRequests(plan: LogicalPlan): Map<ScanNode, ScanRequest> {
  const visited = new Set<LogicalNode>();
  const requests = new Map<ScanNode, ScanRequest>();
  const fields = new Map<string, (readonly string[])[]>();
  const wholeColumns = new Set(plan.outputs);

  function visit(node: LogicalNode, conditions: readonly Expression[], rowLimit: number | undefined): void {
    if (visited.has(node)) return;
    visited.add(node);
    for (const { column, path } of fieldsReadBy(node)) {
      if (path.length === 0) wholeColumns.add(column);
      else fields.set(column, [...(fields.get(column) ?? []), path]);
    }
    if (node.kind === "scan") {
      requests.set(node, { bindings: node.bindings, conditions, fields, rowLimit });
    } else if (node.kind === "filter") {
      visit(node.input, [...conditions, ...node.conditions], undefined);
    } else if (node.kind === "project") {
      visit(node.input, conditions, node.computed.some(({ expression }) => expression.unnests) ? undefined : rowLimit);
    } else if (node.kind === "limit" && node.order.length === 0 && node.limit !== undefined) {
      visit(node.input, [], node.limit + node.offset);
    } else {
      for (const input of inputsOf(node)) visit(input, [], undefined);
    }
  }

  visit(plan.node, [], undefined);
  for (const column of wholeColumns) fields.delete(column);
  return requests;
}

/** Returns what an operator reads itself, as opposed to the columns that it passes through. */
function fieldsReadBy(node: LogicalNode): readonly FieldReference[] {
  const whole = (columns: readonly string[]) => columns.map((column) => ({ column, path: [] }));
  const inNamed = (items: readonly NamedExpression[]) => items.flatMap(({ expression }) => expression.fields);
  switch (node.kind) {
    case "scan":
      return [];
    case "commonTable":
      return whole(node.plan.outputs);
    case "opaque":
      return whole(node.inputs.flatMap(({ plan }) => plan.outputs));
    case "setOperation":
      return whole(node.inputs.flatMap(({ outputs }) => outputs));
    case "filter":
      return node.conditions.flatMap(({ fields }) => fields);
    case "project":
      return inNamed(node.computed);
    case "join":
      return [
        ...whole(node.keys.flatMap(({ left, right }) => [left, right])),
        ...node.conditions.flatMap(({ fields }) => fields),
      ];
    case "aggregate":
    case "window":
      return [...whole(node.keys), ...inNamed(node.calls)];
    case "distinct":
    case "sort":
    case "limit":
      return whole([...(node.kind === "distinct" ? node.keys : []), ...node.order.map(({ column }) => column)]);
  }
}
