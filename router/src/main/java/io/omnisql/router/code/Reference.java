package io.omnisql.router.code;

/** One use of a function, an operator, a type, a relation or a setting. The name is raw and has no schema, so it stands for all objects of that name. */
record Reference(Use use, String name) {
    /** Each use of a relation is also a READ. */
    enum Use {
        CALL,
        /** nextval or setval. An empty name stands for any sequence. */
        DRAW,
        /** currval or lastval, likewise. */
        RECALL,
        /** Any name in a CREATE or ALTER within code. It implies no READ. */
        DEFINE,
        /** A change of the setting with this {@link SettingName}, for the session. */
        SET,
        /** A change of the setting with this {@link SettingName}, until the end of the transaction. */
        SET_LOCAL,
        OPERATOR,
        /** A conversion to a type. An empty name stands for any type of a parameter. */
        TYPE,
        /** A name after a dot, which can call a function of a row. */
        FIELD,
        /** Any name, which may be that of a column. */
        COLUMN,
        /** A column to which the DO UPDATE of an upsert within code may give a new value. */
        UPSERT,
        /** A word that a handler compares with the message of a violation. */
        MESSAGE,
        /** DDL evaluates an expression on the columns of a table; with an empty name, the default of a domain. Like the next two, it implies no READ. */
        ALTER,
        /** DDL evaluates the checks and indexes of a table. */
        VALIDATE,
        /** An empty name stands for any table. */
        TRUNCATE,
        READ,
        ONLY,
        INSERT,
        UPDATE,
        DELETE
    }

    boolean isWrite() {
        return use == Use.INSERT || use == Use.UPDATE || use == Use.DELETE;
    }
}
