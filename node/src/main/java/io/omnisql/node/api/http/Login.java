package io.omnisql.node.api.http;

/** A role whose client has sent the right password, and that password's verifier in PostgreSQL's notation. */
public record Login(String role, String verifier) {
    @Override
    public String toString() {
        return "Login[role=" + role + "]"; // The verifier helps attackers.
    }
}
