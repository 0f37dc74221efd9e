package io.omnisql.router.catalog;

/** The database in which a session runs. Each has its own object ids. */
public sealed interface Site {
    /** The group whose catalogs clients read. */
    Site FIRST_GROUP = new Group(Layout.FIRST_GROUP);

    /** The database of a group. */
    record Group(int number) implements Site {}

    /** A database of the router's own PostgreSQL. */
    record Router(String database) implements Site {}
}
