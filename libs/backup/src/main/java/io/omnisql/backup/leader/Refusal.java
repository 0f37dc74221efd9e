package io.omnisql.backup.leader;

/** An administrator's request is not carried out. */
public final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    private final String code;
    private final boolean isTemporary;

    /** A refusal with a code for programs. */
    public Refusal(String code, String message, boolean isTemporary) {
        super(message);
        this.code = code;
        this.isTemporary = isTemporary;
    }

    /** The request does not match the state of the backups. */
    public static Refusal conflict(String code, String message) {
        return new Refusal(code, message, false);
    }

    /** The request may succeed if it is repeated later. */
    public static Refusal unavailable(String code, String message) {
        return new Refusal(code, message, true);
    }

    /** The code in the admin API. */
    public String code() {
        return code;
    }

    /** Whether the same request may succeed later. */
    public boolean isTemporary() {
        return isTemporary;
    }
}
