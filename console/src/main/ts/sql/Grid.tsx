import { useId, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { formatCount } from "../format";
import { Dialog } from "../ui/Dialog";
import { isNumberType, type Table } from "./export";

const ROW_PIXELS = 28;
const CHARACTER_PIXELS = 7.9;
const SPARE_ROWS = 8;
const CELL_LENGTH_MAX = 200;

interface Cell {
  readonly row: number;
  readonly column: number;
}

/** The width of each column in pixels, from its name and its first and last rows. The first is that of the row numbers. */
function widthsOf({ columns, rows }: Table): number[] {
  const sample = [...rows.slice(0, 100), ...rows.slice(-20)];
  const lengths = columns.map(({ name, type }, i) => Math.max(name.length + type.length + 1, ...sample.map((row) => row[i]?.length ?? 4)));
  return [formatCount(rows.length).length, ...lengths].map((length) => Math.ceil(Math.min(length, 60) * CHARACTER_PIXELS) + 28);
}

function moved({ row, column }: Cell, event: KeyboardEvent, pageRows: number): Cell | undefined {
  const far = event.ctrlKey || event.metaKey;
  const targets: Record<string, Cell> = {
    ArrowUp: { row: row - 1, column },
    ArrowDown: { row: row + 1, column },
    ArrowLeft: { row, column: column - 1 },
    ArrowRight: { row, column: column + 1 },
    PageUp: { row: row - pageRows, column },
    PageDown: { row: row + pageRows, column },
    Home: { row: far ? 0 : row, column: 0 },
    End: { row: far ? Infinity : row, column: Infinity },
  };
  return targets[event.key];
}

function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(value, max));
}

function scrollTo(grid: HTMLElement, { row, column }: Cell, widths: readonly number[]): void {
  const right = widths.slice(0, column + 2).reduce((sum, width) => sum + width, 0);
  const left = right - (widths[column + 1] ?? 0) - (widths[0] ?? 0);
  grid.scrollTop = clamp(grid.scrollTop, (row + 2) * ROW_PIXELS - grid.clientHeight, row * ROW_PIXELS);
  grid.scrollLeft = Math.min(left, Math.max(grid.scrollLeft, right - grid.clientWidth));
}

/** The rows of a result. Only the visible ones are in the document. Arrow keys move, and Enter or a double click shows a whole value. */
export function Grid({ table }: { table: Table }) {
  const { columns, rows } = table;
  const id = useId();
  const element = useRef<HTMLDivElement>(null);
  const [topRow, setTopRow] = useState(0);
  const [pageRows, setPageRows] = useState(30);
  const [active, setActive] = useState<Cell>({ row: 0, column: 0 });
  const [opened, setOpened] = useState(false);
  const widths = useMemo(() => widthsOf(table), [table]);

  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setPageRows(Math.ceil((entry?.contentRect.height ?? 0) / ROW_PIXELS)));
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);

  const onKeyDown = (event: KeyboardEvent) => {
    const target = moved(active, event, Math.max(1, pageRows - 2));
    if (rows.length === 0 || !element.current || (!target && event.key !== "Enter")) return;
    event.preventDefault();
    if (!target) return setOpened(true);
    const cell = { row: clamp(target.row, 0, rows.length - 1), column: clamp(target.column, 0, columns.length - 1) };
    setActive(cell);
    scrollTo(element.current, cell, widths);
  };

  const first = Math.max(0, topRow - SPARE_ROWS);
  const shown = rows.slice(first, topRow + pageRows + SPARE_ROWS);
  const layout = { gridTemplateColumns: `${widths.map((width) => `${width}px`).join(" ")} 1fr` };
  const alignment = columns.map((column) => (isNumberType(column.type) ? "number" : ""));
  const activeValue = rows[active.row]?.[active.column];
  return (
    <>
      <div
        ref={element}
        class="grid"
        role="grid"
        tabIndex={0}
        aria-label="Result"
        aria-readonly
        aria-rowcount={rows.length + 1}
        aria-activedescendant={
          active.row >= first && active.row < first + shown.length ? `${id}-${active.row}-${active.column}` : undefined
        }
        onScroll={(event) => setTopRow(Math.floor(event.currentTarget.scrollTop / ROW_PIXELS))}
        onKeyDown={onKeyDown}
      >
        <div class="grid-content" role="rowgroup" style={{ height: `${(rows.length + 1) * ROW_PIXELS}px` }}>
          <div class="grid-row grid-head" role="row" aria-rowindex={1} style={{ ...layout, marginBottom: `${first * ROW_PIXELS}px` }}>
            <div role="columnheader" class="row-number">
              <span class="visually-hidden">Row</span>
            </div>
            {columns.map(({ name, type }, i) => (
              <div key={i} role="columnheader" class={alignment[i]}>
                {name} <span class="type">{type === "other" ? "" : type}</span>
              </div>
            ))}
          </div>
          {shown.map((values, i) => {
            const row = first + i;
            return (
              <div key={row} class="grid-row" role="row" aria-rowindex={row + 2} style={layout}>
                <div role="rowheader" class="row-number">
                  {formatCount(row + 1)}
                </div>
                {values.map((value, column) => (
                  <div
                    key={column}
                    id={`${id}-${row}-${column}`}
                    role="gridcell"
                    class={alignment[column]}
                    aria-selected={row === active.row && column === active.column}
                    onClick={() => setActive({ row, column })}
                    onDblClick={() => setOpened(true)}
                  >
                    {value === null ? <i class="muted">NULL</i> : value.slice(0, CELL_LENGTH_MAX)}
                  </div>
                ))}
              </div>
            );
          })}
        </div>
      </div>
      {opened && (
        <Dialog title={`${columns[active.column]?.name ?? ""}, row ${formatCount(active.row + 1)}`} onClose={() => setOpened(false)}>
          <textarea
            class="value"
            aria-label="Value"
            readOnly
            rows={12}
            value={activeValue ?? ""}
            placeholder={activeValue === null ? "NULL" : ""}
          />
          <div class="buttons">
            <button onClick={() => setOpened(false)}>Close</button>
          </div>
        </Dialog>
      )}
    </>
  );
}
