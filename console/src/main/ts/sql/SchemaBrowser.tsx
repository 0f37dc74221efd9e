import { useState } from "preact/hooks";
import type { Polled } from "../api/hooks";
import { formatCount } from "../format";
import { Icon } from "../ui/Icon";
import { Empty } from "../ui/layout";
import type { Catalog, Relation } from "./catalog";

function RelationItem({ relation, onShowRows }: { relation: Relation; onShowRows: () => void }) {
  const [open, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <Icon name={relation.view ? "view" : "table"} /> <span>{relation.name}</span>
      </summary>
      {open && (
        <div class="columns">
          <ul>
            {relation.columns.map(({ name, type, key }) => (
              <li key={name}>
                <span>{name}</span> {key && <span class="primary-key">key</span>} <span class="type">{type}</span>
              </li>
            ))}
          </ul>
          <button onClick={onShowRows}>Show rows</button>
        </div>
      )}
    </details>
  );
}

interface SchemaBrowserProps {
  catalog: Polled<Catalog>;
  onRefresh: () => void;
  onShowRows: (relation: Relation) => void;
}

/** The tables and views by schema, with their columns. */
export function SchemaBrowser({ catalog: { value, failure }, onRefresh, onShowRows }: SchemaBrowserProps) {
  const [filter, setFilter] = useState("");
  const relations = value?.relations.filter(({ schema, name }) => `${schema}.${name}`.toLowerCase().includes(filter.toLowerCase())) ?? [];
  const schemas = [...new Set(relations.map((relation) => relation.schema))];
  return (
    <>
      <div class="search">
        <input
          type="search"
          aria-label="Find a table"
          placeholder="Find a table"
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
        <button class="quiet" title="Read the schema again" aria-label="Read the schema again" onClick={onRefresh}>
          <Icon name="refresh" />
        </button>
      </div>
      <div class="side-list schema">
        {failure && <p class="problem">The schema cannot be read: {failure.message}</p>}
        {value && relations.length === 0 && <Empty>{filter ? "No table has such a name." : "This database has no tables yet."}</Empty>}
        {schemas.map((schema) => (
          <div key={schema}>
            <h2>{schema}</h2>
            {relations
              .filter((relation) => relation.schema === schema)
              .map((relation) => (
                <RelationItem key={relation.name} relation={relation} onShowRows={() => onShowRows(relation)} />
              ))}
          </div>
        ))}
        {value?.cut && <p class="muted">Only the first {formatCount(value.relations.length)} tables are listed.</p>}
      </div>
    </>
  );
}
