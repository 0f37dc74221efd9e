package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Whether clients can log in as a superuser. The password is in plain text, and is required if they can. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SuperuserRequest(Boolean enabled, @Nullable String password) {
    /** Throws {@link IllegalArgumentException} without the password if a value cannot be used. */
    public SuperuserRequest {
        Objects.requireNonNull(enabled, "enabled");
        RoleRequest.checkPassword(password);
        RoleRequest.check(!enabled || password != null, "password: a superuser needs one");
    }

    @Override
    public String toString() {
        return "SuperuserRequest[" + enabled + "]"; // The password must not reach a log.
    }
}
