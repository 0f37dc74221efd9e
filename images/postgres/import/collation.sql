-- Source and target: prints the options of CREATE DATABASE that give text the order that it has in the database "database", spelled in one way.
-- It prints an empty line for the order of the code points, which is the cluster's default.
SELECT CASE
         WHEN provider = 'i' THEN format('LOCALE_PROVIDER icu ICU_LOCALE %L', icu_locale) || coalesce(' ICU_RULES ' || quote_literal(icu_rules), '')
         WHEN provider = 'c' AND datcollate !~* '^(C|POSIX|C[.]UTF-?8)$'
           THEN format('LOCALE_PROVIDER libc LOCALE %L', regexp_replace(datcollate, '^([^.@]*)[^@]*', E'\\1.UTF-8'))
         WHEN encoding_name NOT IN ('UTF8', 'LATIN1', 'SQL_ASCII') THEN format('LOCALE_PROVIDER libc LOCALE ''C'' ENCODING %L', encoding_name)
         ELSE ''
       END
  FROM pg_database d, to_jsonb(d) AS columns,
       LATERAL (SELECT coalesce(columns ->> 'datlocprovider', 'c'),
                       regexp_replace(coalesce(columns ->> 'datlocale', columns ->> 'daticulocale'), '^([a-z]+)_([A-Z]+)$', E'\\1-\\2'),
                       columns ->> 'daticurules',
                       pg_encoding_to_char(encoding)) AS chosen (provider, icu_locale, icu_rules, encoding_name)
 WHERE datname = :'database';
