package io.omnisql.cli.system;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;

/** Ends a command. The message is for the user: it says what happened and what to do. */
public final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ExitCode exitCode;
    private final String code;

    /** A failure whose code is the name of the exit code. */
    public Failure(ExitCode exitCode, String message) {
        this(exitCode, exitCode.name().toLowerCase(Locale.ROOT), message);
    }

    /** A failure with the error code of the admin API. */
    public Failure(ExitCode exitCode, String code, String message) {
        super(message);
        this.exitCode = exitCode;
        this.code = code;
    }

    /** Translates an error of the file system. The action completes "Cannot …", such as "read FILE". */
    public static Failure cannot(String action, IOException cause) {
        String reason = switch (cause) {
            case NoSuchFileException _ -> "no such file or folder";
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "it exists already";
            default -> String.valueOf(cause.getMessage());
        };
        return new Failure(ExitCode.FAILED, "Cannot " + action + ": " + reason);
    }

    /** How the process ends. */
    public ExitCode exitCode() {
        return exitCode;
    }

    /** A name of the cause, for programs. */
    public String code() {
        return code;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
