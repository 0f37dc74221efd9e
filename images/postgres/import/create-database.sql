-- Target: creates the database if it is missing, with the options in "collation".
SET statement_timeout = 0;
SELECT format('CREATE DATABASE %I TEMPLATE template0 %s', :'database', :'collation')
 WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'database') \gexec
