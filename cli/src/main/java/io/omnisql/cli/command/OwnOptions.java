package io.omnisql.cli.command;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Passes all arguments on as parameters, also {@code --help}, for a command whose options differ from the global ones. */
final class OwnOptions implements IParameterPreprocessor {
    @Override
    public boolean preprocess(Stack<String> rest, CommandSpec command, ArgSpec option, Map<String, Object> info) {
        rest.push("--");
        return false;
    }
}
