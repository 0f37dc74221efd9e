/** The building blocks of all pages. */

import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";

/** The meaning of a colour. */
export type Tone = "good" | "warning" | "bad" | "accent" | "neutral";

/** A titled section. `aside` stands next to the title. */
export function Card({ title, aside, children }: { title: string; aside?: ComponentChildren; children: ComponentChildren }) {
  const id = useId();
  return (
    <section class="card" aria-labelledby={id}>
      <div class="card-head">
        <h2 id={id}>{title}</h2>
        {aside}
      </div>
      {children}
    </section>
  );
}

/** One figure of a `<dl class="figures">`. */
export function Figure({ label, value, note, tone }: { label: string; value: string; note?: string; tone?: Tone }) {
  return (
    <div class="figure">
      <dt>{label}</dt>
      <dd class={`figure-value ${tone ?? ""}`}>{value}</dd>
      <dd class="muted">{note}</dd>
    </div>
  );
}

/** A short state, such as the role of a node. */
export function Badge({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

/** A message that screen readers announce. */
export function Notice({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return (
    <div class={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      {children}
    </div>
  );
}

/** Stands in place of a list that has nothing in it. */
export function Empty({ children }: { children: ComponentChildren }) {
  return <p class="empty">{children}</p>;
}

interface DataTableProps {
  label: string;
  headings: readonly string[];
  /** A class that sets the widths of the columns. Longer texts then wrap. */
  layout?: string;
  children: ComponentChildren;
}

/** A table that scrolls sideways on a narrow screen. The children are its rows. */
export function DataTable({ label, headings, layout, children }: DataTableProps) {
  return (
    <div class={layout ? `data-table fitted ${layout}` : "data-table"} role="group" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {headings.map((heading) => (
              <th key={heading} scope="col">
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

/** Buttons of which one is chosen. */
export function Choice<T>(props: { label: string; options: readonly (readonly [T, string])[]; value: T; onChange: (value: T) => void }) {
  return (
    <div class="choice" role="group" aria-label={props.label}>
      {props.options.map(([value, text]) => (
        <button key={text} type="button" aria-pressed={value === props.value} onClick={() => props.onChange(value)}>
          {text}
        </button>
      ))}
    </div>
  );
}
