-- Tenants 3, 4 and those from 7 on are in group 2.
CALL omnisql.shard_table('tracker_task', 'tenant_id', '{3,5,7}');
CALL omnisql.shard_table('tracker_project', 'tenant_id', together_with => 'tracker_task');
CALL omnisql.shard_table('tracker_tenant_members', 'tenant_id', together_with => 'tracker_task');
CALL omnisql.shard_table('tracker_tenant', 'id', together_with => 'tracker_task');
