-- The names that omnisql.create_restore_point has used, also in calls that then failed. Only group 1 has rows.
CREATE TABLE IF NOT EXISTS omnisql.restore_point_name (name text PRIMARY KEY, used_at timestamptz NOT NULL DEFAULT now());
