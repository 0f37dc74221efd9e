/** What the command line needs from its machine: files, other programs, and the ways in which it can end. */
@NullMarked
package io.omnisql.cli.system;

import org.jspecify.annotations.NullMarked;
