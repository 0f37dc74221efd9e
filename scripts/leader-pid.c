/*
 * Preloaded into PostgreSQL's isolationtester by check-regression.sh. The tester asks the server which of its sessions wait for each other, by the
 * process ids that it got at login. A node sends ids of its own there, so this asks for the id of the session in which transactions run.
 */
#include <stdlib.h>

void *PQexec(void *connection, const char *sql);
char *PQgetvalue(const void *result, int row, int column);
void PQclear(void *result);

int PQbackendPID(void *connection) {
  PQclear(PQexec(connection, "BEGIN"));
  void *result = PQexec(connection, "SELECT pg_backend_pid()");
  const char *value = PQgetvalue(result, 0, 0);
  int pid = value == NULL ? 0 : atoi(value);
  PQclear(result);
  PQclear(PQexec(connection, "COMMIT"));
  return pid;
}
