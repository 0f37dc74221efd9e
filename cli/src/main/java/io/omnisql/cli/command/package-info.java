/** The commands: their arguments, their steps and their output. */
@NullMarked
package io.omnisql.cli.command;

import org.jspecify.annotations.NullMarked;
