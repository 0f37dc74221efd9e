/** The requests and answers of the admin API. Requests omit null values, because an older node refuses a field that it does not know. */
@NullMarked
package io.omnisql.admin;

import org.jspecify.annotations.NullMarked;
