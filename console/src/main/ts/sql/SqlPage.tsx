import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { asApiError } from "../api/client";
import type { Polled } from "../api/hooks";
import type { ReadLevel, Session } from "../api/types";
import { recall, remember } from "../storage";
import { Icon } from "../ui/Icon";
import { Choice } from "../ui/layout";
import { loadCatalog, type Catalog, type Relation } from "./catalog";
import { Editor } from "./editor";
import { loadHistory, mayBeStored, saveHistory, withEntry, type HistoryEntry } from "./history";
import { HistoryList } from "./HistoryList";
import { Results } from "./Results";
import { useRunner } from "./run";
import { SchemaBrowser } from "./SchemaBrowser";
import type { Statement } from "./script";

const READ_LEVELS: Record<ReadLevel, string> = {
  local: "The data of this node, possibly stale",
  leader: "The data of the leader",
  linearizable: "Every acknowledged write, confirmed by a quorum",
};
const MAY_CHANGE_SCHEMA = /\b(create|alter|drop|grant|revoke|import|call|do)\b/i;

/** Reads the catalog whenever the page is shown or the database changes, and on request. */
function useCatalog(database: string, readLevel: ReadLevel, visible: boolean): [Polled<Catalog>, () => void] {
  const [catalog, setCatalog] = useState<Polled<Catalog>>({});
  const [round, setRound] = useState(0);
  useEffect(() => {
    if (!visible) return;
    const loading = new AbortController();
    loadCatalog(database, readLevel, loading.signal).then(
      (value) => setCatalog({ value }),
      (failure: unknown) => {
        if (loading.signal.aborted) return;
        // The list of databases stays, so that the user can choose another one.
        setCatalog(({ value }) => ({ value: value && { ...value, relations: [], cut: false }, failure: asApiError(failure) }));
      },
    );
    return () => loading.abort();
  }, [database, readLevel, visible, round]);
  return [catalog, () => setRound((old) => old + 1)];
}

interface SqlPageProps {
  session: Session;
  database: string;
  onDatabase: (database: string) => void;
  visible: boolean;
}

/** The editor with its results, the schema and the history. The script survives a reload and a new login. */
export function SqlPage({ session, database, onDatabase, visible }: SqlPageProps) {
  const { role } = session;
  const [readLevel, setReadLevel] = useState(session.defaultReadLevel);
  const [side, setSide] = useState<"schema" | "history">("schema");
  const [history, setHistory] = useState(() => loadHistory(role));
  const [catalog, refreshCatalog] = useCatalog(database, readLevel, visible);
  const { run, start, cancel } = useRunner();
  const [editor, setEditor] = useState<Editor>();
  const host = useRef<HTMLDivElement>(null);
  const onRunKey = useRef<() => void>();

  useLayoutEffect(() => {
    if (!host.current) return;
    const created = new Editor(host.current, recall("sessionStorage", `script.${role}`) ?? "", {
      onRun: () => onRunKey.current?.(),
      onChange: (script) => remember("sessionStorage", `script.${role}`, mayBeStored(script) ? script : null),
    });
    setEditor(created);
    return () => created.destroy();
  }, [role]);
  useLayoutEffect(() => editor?.complete(catalog.value?.relations ?? []), [editor, catalog]);
  useEffect(() => saveHistory(role, history), [role, history]);

  const execute = async (source: Statement | undefined, before = "", after = "") => {
    if (!source?.text.trim()) return;
    const sql = before + source.text + after;
    const ended = await start({ request: { sql, database, readLevel }, shift: source.from - before.length });
    if (!ended) return;
    const failed = ended.state !== "answered" || ended.answer.error !== null;
    setHistory((old) => withEntry(old, { script: source.text.trim(), database, at: Date.now(), failed }));
    if (MAY_CHANGE_SCHEMA.test(sql) || catalog.failure) refreshCatalog();
  };
  const runScript = () => void execute(editor?.chosenText());
  const explain = () => void execute(editor?.currentStatement(), "EXPLAIN (FORMAT JSON) ");
  const analyze = () => void execute(editor?.currentStatement(), "BEGIN; EXPLAIN (ANALYZE, FORMAT JSON) ", "\n; ROLLBACK");
  const showRows = (relation: Relation) => {
    editor?.append(`SELECT * FROM ${relation.quoted} LIMIT 100;`);
    runScript();
  };
  const restore = (entry: HistoryEntry) => {
    onDatabase(entry.database);
    editor?.replace(entry.script);
  };
  useLayoutEffect(() => {
    onRunKey.current = runScript;
  });

  const running = run.state === "running";
  return (
    <div class="sql" hidden={!visible}>
      <section class="card editor" aria-label="Editor">
        <div class="toolbar">
          <button class="primary" aria-disabled={running} aria-keyshortcuts="Control+Enter" onClick={runScript}>
            <Icon name="run" /> Run
          </button>
          <button aria-disabled={running} title="Show the plan of the statement at the cursor" onClick={explain}>
            Explain
          </button>
          <button aria-disabled={running} title="Run the statement at the cursor, measure its plan, and roll it back" onClick={analyze}>
            Analyze
          </button>
          {running && (
            <button class="danger" onClick={cancel}>
              <Icon name="stop" /> Cancel
            </button>
          )}
          <span class="spacer" />
          <label>
            <span>Database</span>
            <select value={database} onChange={(event) => onDatabase(event.currentTarget.value)}>
              {[...new Set([...(catalog.value?.databases ?? []), database])].map((name) => (
                <option key={name} value={name}>
                  {name}
                </option>
              ))}
            </select>
          </label>
          <label>
            <span>Read level</span>
            <select
              title={READ_LEVELS[readLevel]}
              value={readLevel}
              onChange={(event) => setReadLevel(event.currentTarget.value as ReadLevel)}
            >
              {Object.keys(READ_LEVELS).map((level) => (
                <option key={level} value={level}>
                  {level}
                </option>
              ))}
            </select>
          </label>
        </div>
        <div ref={host} class="editor-host" />
      </section>
      <section class="card results" aria-label="Results">
        {editor && <Results run={run} editor={editor} />}
      </section>
      <section class="card side" aria-label="Schema and history">
        <Choice
          label="Show"
          options={[
            ["schema", "Schema"],
            ["history", "History"],
          ]}
          value={side}
          onChange={setSide}
        />
        {side === "schema" ? (
          <SchemaBrowser catalog={catalog} onRefresh={refreshCatalog} onShowRows={showRows} />
        ) : (
          <HistoryList history={history} onChoose={restore} onClear={() => setHistory([])} />
        )}
      </section>
    </div>
  );
}
