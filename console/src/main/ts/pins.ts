/** Why a session is pinned, as people read it. */

const REASONS: Readonly<Record<string, string>> = {
  dynamic_sql: "runs dynamic SQL",
  computed_setting: "changes a setting whose name is computed",
  foreign_code: "runs code in another language",
  unread_code: "runs code that the node could not read",
  process_id: "may have stored the id of its backend",
  resources: "has a temporary table, LISTEN, a held cursor or an advisory lock",
};

/** "runs dynamic SQL". The reason of a later release stays as it is. */
export function describePin(reason: string): string {
  return REASONS[reason] ?? reason;
}
