package io.omnisql.base.hba;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HbaRulesTest {
    private static final Client CLIENT = new Client(InetAddress.ofLiteral("10.1.2.3"), true);

    private static RoleRules ofAna(String... lines) {
        return HbaRules.parse(String.join("\r\n", lines)).forRole("ana", Set.of("ana", "the staff", "shop"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hostssl all all all                  | true
            hostnossl all all all                | false
            hostnogssenc all all all             | true
            host bank, shop bo,"ana" all         | true
            host Shop all all                    | false
            host "all" all all                   | false
            host all "all" all                   | false
            host replication all all             | false
            host sameuser all all                | false
            host samerole all all                | true
            host all +"the staff" all            | true
            host all "+shop" all                 | false
            host all shop,+bank all              | false
            host all all 0.0.0.0/0               | true
            host all all ::/0                    | false
            host all all 10.1.3.9/23             | true
            host all all 10.1.2.2/32             | false
            host all all 10.1.0.0 255.255.0.0    | true
            host all all 10.1.0.0 255.255.254.0  | false
            """)
    void ruleMatchesByTypeDatabaseRoleAndAddress(String rule, boolean matches) {
        assertThat(ofAna(rule + " reject").forDatabase(CLIENT, "shop").isPresent())
                .isEqualTo(matches);
    }

    @Test
    void firstMatchingRuleDecides() {
        RoleRules rules = ofAna(
                "# A comment with a \" in it",
                "",
                "hostssl\tsameuser all \\",
                "  all cert# and another",
                "host \"a \"\"#,\" all all reject",
                "host replication all fd00::/8 md5",
                "hostssl all all all scram-sha-256 clientcert=\"verify-ca\"");
        var plain = new Client(InetAddress.ofLiteral("fd12::1"), false);

        assertThat(rules.forDatabase(CLIENT, "ana")).contains(Method.OWN_CERTIFICATE);
        assertThat(rules.forDatabase(CLIENT, "a \"#,")).contains(Method.REJECT);
        assertThat(rules.forDatabase(CLIENT, "shop")).contains(Method.PASSWORD_AND_ANY_CERTIFICATE);
        assertThat(rules.forPhysicalReplication(CLIENT)).isEmpty();
        assertThat(rules.forPhysicalReplication(plain)).contains(Method.PASSWORD);
        assertThat(rules.forDatabase(plain, "replication")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host shop all all reject | host all all all md5         | true
            host shop all all reject | host shop,bank all all md5   | true
            host shop all all reject | host shop all all md5        | false
            hostssl all all all cert | host shop all all md5        | false
            host all all ::/0 md5    | host replication all all md5 | false
            """)
    void passwordIsAcceptedIfItOpensAnyDatabase(String first, String second, boolean isAccepted) {
        assertThat(ofAna(first, second).acceptPassword(CLIENT)).isEqualTo(isAccepted);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            local all all peer                            | connection type "local"
            include other.conf                            | connection type "include"
            host @names all all md5                       | file "@names"
            host all "/^a" all md5                        | regular expression
            host all + all md5                            | the name of a user
            host all all samenet md5                      | address "samenet"
            host all all db.example md5                   | address "db.example"
            host all all 010.0.0.0/8 md5                  | address "010.0.0.0/8"
            host all all 10.0.0.1 md5                     | address "10.0.0.1" needs a mask
            host all all 10.0.0.0/33 md5                  | invalid CIDR mask
            host all all ::ffff:10.0.0.0/8 md5            | write the IPv4-mapped
            host all all ::/0,0.0.0.0/0 md5               | the address cannot be a list
            host all all all                              | the method is missing
            host all all all trust                        | method "trust"
            host all all all cert                         | a rule with a client certificate
            hostssl all all all cert map=people           | option "map=people"
            hostssl all all all cert clientname=DN        | option "clientname=DN"
            hostssl all all all cert clientcert=verify-ca | option "clientcert=verify-ca"
            host all "ana all md5                         | a quote is not closed
            """)
    void ruleThatCannotBeEnforcedIsRefused(String rule, String message) {
        assertThatThrownBy(() -> ofAna("host all all all md5", rule)).hasMessageStartingWith("line 2: " + message);
    }

    @Test
    void rulesAreBounded() {
        assertThatThrownBy(() -> ofAna("# none")).hasMessageEndingWith("rules, not 0");
        assertThatThrownBy(() -> ofAna("host all all all md5\n".repeat(HbaRules.RULES_MAX + 1)))
                .hasMessageEndingWith("not 1001");
        assertThatThrownBy(() -> ofAna("#".repeat(HbaRules.CHARACTERS_MAX + 1))).hasMessageEndingWith("characters");
        assertThatThrownBy(() -> ofAna("host \"" + "d".repeat(50_000) + "\" all all md5"))
                .hasMessageEndingWith("63 bytes");
    }

    @Test
    void fileKeepsItsRulesUntilTheNewOnesCanBeEnforced(@TempDir Path folder) throws IOException {
        Path path = Files.writeString(folder.resolve("pg_hba.conf"), "host all all all reject");
        var file = new HbaFile(path, "key", false);
        HbaRules first = file.get();

        Files.writeString(path, "hostssl all all all cert");
        assertThatThrownBy(file::reload).hasMessageContaining("trusts no authority");
        Files.delete(path);
        assertThatThrownBy(file::reload).hasMessageContaining("cannot be read");
        assertThat(file.get()).isSameAs(first);

        Files.writeString(path, "host all all all md5");
        file.reload();
        assertThat(file.get().forRole("ana", Set.of()).acceptPassword(CLIENT)).isTrue();
    }
}
