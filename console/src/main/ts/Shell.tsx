import { useEffect, useRef, useState } from "preact/hooks";
import { ActivityPage } from "./activity/ActivityPage";
import { AdminPage } from "./admin/AdminPage";
import { TokenForm } from "./admin/TokenForm";
import { request } from "./api/client";
import { usePoll } from "./api/hooks";
import type { Cluster, Session } from "./api/types";
import { BackupsPage } from "./backups/BackupsPage";
import { ClusterPage } from "./cluster/ClusterPage";
import { healthOf, nameOf } from "./cluster/nodes";
import { paceOf, QUICK } from "./cluster/pace";
import { InsightsPage } from "./insights/InsightsPage";
import { Outage } from "./Outage";
import { ShardsPage } from "./shards/ShardsPage";
import { useShards } from "./shards/useShards";
import { SqlPage } from "./sql/SqlPage";
import { recall, remember } from "./storage";
import { Icon } from "./ui/Icon";
import { Badge, Empty, Notice } from "./ui/layout";
import { toggleTheme } from "./ui/theme";

const TITLES = {
  cluster: "Cluster",
  shards: "Shards",
  sql: "SQL",
  activity: "Activity",
  insights: "Insights",
  backups: "Backups",
  administration: "Administration",
} as const;
type Page = keyof typeof TITLES;
const PAGES = Object.keys(TITLES) as Page[];

const pageInAddress = () => PAGES.find((page) => location.hash === `#/${page}`) ?? "cluster";
const loadCluster = () => request<Cluster>("cluster");

function usePage(): Page {
  const [page, setPage] = useState(pageInAddress);
  useEffect(() => {
    const follow = () => setPage(pageInAddress());
    addEventListener("hashchange", follow);
    follow();
    return () => removeEventListener("hashchange", follow);
  }, []);
  return page;
}

/** The database of the editor. It is stored like the script, which must not come back in another one. */
function useDatabase({ role, defaultDatabase }: Session): [string, (database: string) => void] {
  const [database, setDatabase] = useState(() => recall("sessionStorage", `database.${role}`) ?? defaultDatabase);
  const choose = (chosen: string) => {
    remember("sessionStorage", `database.${role}`, chosen);
    setDatabase(chosen);
  };
  return [database, choose];
}

/** The navigation, the state of the cluster, and the page that the address names. */
export function Shell({ session, onLogout }: { session: Session; onLogout: () => void }) {
  const wanted = usePage();
  const main = useRef<HTMLElement>(null);
  const [pace, setPace] = useState(QUICK);
  const shards = useShards(wanted === "shards", pace.activity);
  const group = shards.value?.group;
  const page = wanted === "shards" && shards.value && group !== 1 ? "cluster" : wanted;
  const pause = page === "administration" ? QUICK.cluster : page === "cluster" ? pace.cluster : pace.header;
  const { value: cluster, failure } = usePoll(loadCluster, pause);
  useEffect(() => setPace(cluster && !failure ? paceOf(cluster) : QUICK), [cluster, failure]);
  const [token, setToken] = useState<string>();
  const [database, setDatabase] = useDatabase(session);
  const health = failure ? ({ tone: "bad", text: "No connection" } as const) : cluster && healthOf(cluster);
  useEffect(() => {
    document.title = `${TITLES[page]} · ${session.clusterId} · OmniSQL`;
  }, [page, session]);

  const forgetToken = () => setToken(undefined);
  const content = () => {
    if (page === "sql") return null;
    if (page === "activity") return <ActivityPage database={database} pace={pace} cluster={cluster} />;
    if (page === "insights") return <InsightsPage />;
    if (page === "shards") return <ShardsPage {...shards} />;
    if (page === "cluster") return cluster ? <ClusterPage cluster={cluster} /> : <Empty>Loading …</Empty>;
    if (token === undefined) return <TokenForm onToken={setToken} />;
    if (page === "backups") return <BackupsPage token={token} onForget={forgetToken} />;
    return cluster ? <AdminPage cluster={cluster} token={token} onForget={forgetToken} /> : <Empty>Loading …</Empty>;
  };
  return (
    <div class="shell">
      <nav aria-label="Pages">
        <button class="skip" onClick={() => main.current?.focus()}>
          Skip to the content
        </button>
        <div class="brand">
          <img src="icon.svg" alt="" width={28} height={28} /> OmniSQL
        </div>
        {PAGES.filter((name) => name !== "shards" || group === 1).map((name) => (
          <a key={name} href={`#/${name}`} aria-current={name === page ? "page" : undefined}>
            <Icon name={name} /> {TITLES[name]}
          </a>
        ))}
        <div class="about muted">
          {session.clusterId}
          <br />
          {session.version}
        </div>
      </nav>
      <header>
        <h1>{TITLES[page]}</h1>
        <span role="status">{health && <Badge tone={health.tone}>{health.text}</Badge>}</span>
        <span class="identity muted">
          <strong>{session.role}</strong> at {nameOf(session.node)}
        </span>
        <button class="quiet" title="Switch between light and dark" aria-label="Switch between light and dark" onClick={toggleTheme}>
          <Icon name="theme" />
        </button>
        <button class="quiet" title="Log out" aria-label="Log out" onClick={onLogout}>
          <Icon name="logout" />
        </button>
      </header>
      <main ref={main} tabIndex={-1}>
        {failure && <Outage node={session.node} failure={failure} cluster={cluster} />}
        {page === "cluster" && (group ?? 1) > 1 && (
          <Notice tone="neutral">This cluster is group {group} of a sharded database. The console of group 1 shows the shards.</Notice>
        )}
        {content()}
        {/* It stays in the document, so that a statement keeps running while the user looks at its activity. */}
        <SqlPage session={session} database={database} onDatabase={setDatabase} visible={page === "sql"} />
      </main>
    </div>
  );
}
