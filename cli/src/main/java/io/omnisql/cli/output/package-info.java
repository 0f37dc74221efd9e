/** Output for people and for scripts: results go to standard output, progress and errors to standard error. */
@NullMarked
package io.omnisql.cli.output;

import org.jspecify.annotations.NullMarked;
