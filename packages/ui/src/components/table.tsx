import { formatCount } from "@volley/driver/observe/units.js";
import type { ComponentChildren } from "preact";
import { useKeptState } from "../navigation.js";

const PAGE_ROWS = 100;
/** A longer text, such as a URL, may be broken anywhere, so that it does not push the other columns out of view. */
const UNBROKEN_LENGTH_MAX = 24;

export interface Column<Row> {
  readonly title: string;
  /** The sort key, which is also displayed unless the column has `render`. */
  readonly value: (row: Row) => string | number;
  readonly render?: (row: Row) => ComponentChildren;
  readonly isNumeric?: boolean;
}

/** Creates a right-aligned column. */
export function numeric<Row>(title: string, value: (row: Row) => number, format = formatCount): Column<Row> {
  return { title, value, render: (row) => format(value(row)), isNumeric: true };
}

function classOf<Row>({ isNumeric, value }: Column<Row>, row: Row): string {
  if (isNumeric) return "number";
  return String(value(row)).length > UNBROKEN_LENGTH_MAX ? "long" : "";
}

interface TableProps<Row> {
  /** The table's accessible name. */
  readonly label: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  readonly empty?: string;
  /** Identifies a row that has a link or a button, which keeps the focus when the rows move. */
  readonly keyOf?: (row: Row) => string | number;
}

/** A table that can be sorted by any column, and filtered if it is long. */
export function Table<Row>({ label, rows, columns, empty = "None.", keyOf }: TableProps<Row>) {
  const [sort, setSort] = useKeptState<{ index: number; sign: 1 | -1 } | undefined>(`${label} sort`, undefined);
  const [filter, setFilter] = useKeptState(`${label} filter`, "");
  const [limit, setLimit] = useKeptState(`${label} limit`, PAGE_ROWS);
  if (rows.length === 0) return <p class="empty">{empty}</p>;

  const text = filter.toLowerCase();
  const shown = rows.filter((row) => columns.some(({ value }) => String(value(row)).toLowerCase().includes(text)));
  if (sort !== undefined) {
    const { value } = columns[sort.index] as Column<Row>;
    shown.sort((a, b) => sort.sign * (Number(value(a) > value(b)) - Number(value(a) < value(b))));
  }
  const sortBy = (index: number) => setSort({ index, sign: sort?.index === index && sort.sign < 0 ? 1 : -1 });
  const order = sort?.sign === 1 ? "ascending" : "descending";
  return (
    <>
      {(rows.length > 15 || filter !== "") && (
        <input
          type="search"
          placeholder="Filter"
          value={filter}
          aria-label={`Filter ${label}`}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
      )}
      <div class="card">
        <table aria-label={label}>
          <thead>
            <tr>
              {columns.map(({ title, isNumeric }, index) => (
                <th key={title} class={isNumeric ? "number" : ""} aria-sort={sort?.index === index ? order : "none"}>
                  <button type="button" onClick={() => sortBy(index)}>
                    {title}
                  </button>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.slice(0, limit).map((row, position) => (
              <tr key={keyOf?.(row) ?? position}>
                {columns.map((column) => (
                  <td key={column.title} class={classOf(column, row)}>
                    {(column.render ?? column.value)(row)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {shown.length > limit && (
        <button type="button" class="action" onClick={() => setLimit(limit + PAGE_ROWS)}>
          Show more ({shown.length - limit} left)
        </button>
      )}
    </>
  );
}
