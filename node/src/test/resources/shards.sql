-- After the router's common/tables.sql and group/map.sql, this makes a cluster look like group 1 of a sharded database. The tests of the node, the
-- command line and the console use it.

CREATE TABLE omnisql_ranges."<b>pet" (name text);
INSERT INTO omnisql.identity VALUES (1, gen_random_uuid(), 1, 1, 0, 1);
INSERT INTO omnisql.member VALUES (1, 'ACTIVE', 1), (2, 'FILLING', 2);
INSERT INTO omnisql.sharded_table VALUES (1, 'omnisql_ranges."<b>pet"', 1, 1);
INSERT INTO omnisql.range VALUES (1, 1, 1, NULL, '', 1), (2, 1, 2, '', '<b>Zoë''s', 1), (3, 1, 3, '<b>Zoë''s', NULL, 2);
INSERT INTO omnisql.measured_range VALUES (1, 1, 8192), (1, 2, 1572864);
INSERT INTO omnisql.measured_group VALUES (2, now() - interval '2 hours');
INSERT INTO omnisql.moves (tables, lower, upper, from_group, to_groups, state, started_at, ended_at, pause, error, range_id) VALUES
  ('pet', '', NULL, 1, '{2}', 'failed', '2026-05-01 12:00:00Z', '2026-05-01 12:00:01Z', NULL, 'its router was lost', 0),
  ('pet', '', NULL, 1, '{1,2}', 'done', '2026-05-01 14:01:00+02', '2026-05-01 12:01:02.5Z', '40 ms', NULL, 0);
