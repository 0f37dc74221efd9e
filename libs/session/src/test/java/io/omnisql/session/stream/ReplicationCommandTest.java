package io.omnisql.session.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicationCommandTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "START_REPLICATION SLOT \"shop\" LOGICAL 0/0 (proto_version '4')",
                "\u000B\n START_REPLICATION SLOT shop LOGICAL 0/16B3748"
            })
    void recognisesTheStartOfAStream(String query) {
        assertThat(ReplicationCommand.of(query)).isEqualTo(ReplicationCommand.START);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "IDENTIFY_SYSTEM",
                "SELECT 'BASE_BACKUP'",
                "CREATE_REPLICATION_SLOT \"pg_1_sync_2_3\" LOGICAL pgoutput (SNAPSHOT 'use')",
                "CREATE_REPLICATION_SLOT shop TEMPORARY LOGICAL test_decoding",
                "CREATE_REPLICATION_SLOT shop TEMPORARY LOGICAL pgoutput (TWO_PHASE)",
                "CREATE_REPLICATION_SLOT two_phase LOGICAL pgoutput (TWO_PHASE false)",
                "ALTER_REPLICATION_SLOT shop (FAILOVER true, TWO_PHASE 'off')",
                "DROP_REPLICATION_SLOT \"shop\" WAIT",
                "ALTER_REPLICATION_SLOT shop ( FAILOVER false );"
            })
    void passesOtherQueries(String query) {
        assertThat(ReplicationCommand.of(query)).isEqualTo(ReplicationCommand.OTHER);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BASE_BACKUP(WAL true)",
                "\fUPLOAD_MANIFEST",
                "START_REPLICATION 0/0",
                "START_REPLICATION SLOT shop PHYSICAL 0/0",
                "START_REPLICATION SLOT \"shop LOGICAL \" 0/0",
                "CREATE_REPLICATION_SLOT shop PHYSICAL",
                "DROP_REPLICATION_SLOT\"omnisql_log\""
            })
    void refusesPhysicalReplication(String query) {
        assertThatThrownBy(() -> ReplicationCommand.of(query)).hasMessageStartingWith("0A000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE_REPLICATION_SLOT shop LOGICAL pgoutput TWO_PHASE",
                "CREATE_REPLICATION_SLOT \"shop\" LOGICAL pgoutput (TWO_PHASE, SNAPSHOT 'nothing')",
                "CREATE_REPLICATION_SLOT shop LOGICAL pgoutput (\"two_phase\" 'On');",
                "ALTER_REPLICATION_SLOT shop (TWO_PHASE true)"
            })
    void refusesTwoPhaseForAPermanentSlot(String query) {
        assertThatThrownBy(() -> ReplicationCommand.of(query)).hasMessageContaining("would not survive");
    }

    @Test
    void physicalSlotMustBeTemporary() {
        assertThatThrownBy(() -> ReplicationCommand.ofPhysical("CREATE_REPLICATION_SLOT \"a\" PHYSICAL (RESERVE_WAL)"))
                .hasMessageContaining("would not survive");
        assertThat(ReplicationCommand.ofPhysical("CREATE_REPLICATION_SLOT \"a\" TEMPORARY PHYSICAL (RESERVE_WAL)"))
                .isEqualTo(ReplicationCommand.OTHER);
    }

    @Test
    void findsTheSlotForWhichAStreamTurnsTwoPhaseOn() {
        String start = "START_REPLICATION SLOT Shop LOGICAL 0/0 (proto_version '4', %s)";

        assertThat(ReplicationCommand.twoPhaseSlot(start.formatted("two_phase 'on'")))
                .contains("shop");
        assertThat(ReplicationCommand.twoPhaseSlot(start.formatted("publication_names 'two_phase'")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"START_REPLICATION 0/0", "START_REPLICATION SLOT \"pg_basebackup_7\" 0/2000000 TIMELINE 1"})
    void recognisesTheStartOfAStreamOfWal(String query) {
        assertThat(ReplicationCommand.ofPhysical(query)).isEqualTo(ReplicationCommand.START);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "START_REPLICATION SLOT omnisql_log PHYSICAL 0/0",
                "START_REPLICATION SLOT\"omnisql_log\" 0/0",
                "START_REPLICATION SLOT \"omnisql_log\"0/0",
                "CREATE_REPLICATION_SLOT OMNISQL_LOG PHYSICAL",
                "DROP_REPLICATION_SLOT omnisql_log"
            })
    void physicalConnectionCannotUseTheSlotOfTheNode(String query) {
        assertThatThrownBy(() -> ReplicationCommand.ofPhysical(query)).hasMessageMatching("(42501|0A000).*");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DROP_REPLICATION_SLOT OmniSQL_log WAIT",
                "CREATE_REPLICATION_SLOT \"omnisql_log\" LOGICAL pgoutput",
                "START_REPLICATION SLOT omnisql_log LOGICAL 0/0"
            })
    void refusesTheSlotOfTheNode(String query) {
        assertThatThrownBy(() -> ReplicationCommand.of(query)).hasMessageStartingWith("42501");
    }
}
