/** Why a session is pinned, as people read it. */

const REASONS: Readonly<Record<string, string>> = {
  dynamic_sql: "runs dynamic SQL",
  computed_setting: "changes a setting whose name is computed",
  foreign_code: "runs code in another language",
  unread_code: "runs code that the node could not read",
  process_id: "may have stored the id of its backend",
  temporary_objects: "has a temporary table or another temporary object",
  held_cursors: "has a cursor WITH HOLD",
  advisory_locks: "has an advisory lock",
  listener: "listens on a channel",
};

/** "runs dynamic SQL". The reason of a later release stays as it is. */
export function describePin(reason: string): string {
  return REASONS[reason] ?? reason;
}
