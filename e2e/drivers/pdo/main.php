<?php
// A client of ../judge.py, which describes its input and output.
declare(strict_types=1);

// At the return PDO frees the statement, and discards the server's answer.
function insert(PDO $db, int $attempt, string $part, string $column, int $workMicros = 0): int
{
    $statement = $db->prepare("INSERT INTO entry (attempt, part) VALUES (?, ?) RETURNING $column");
    $statement->execute([$attempt, $part]);
    $value = $statement->fetchColumn();
    usleep($workMicros);
    return $value;
}

// Returns whether the connection still works.
function rollBack(?PDO $db): bool
{
    try {
        return $db !== null && (!$db->inTransaction() || $db->rollBack()) && $db->query('SELECT 1');
    } catch (PDOException) {
        return false;
    }
}

$db = null;
while ([$attempt, $connection, $column, $ending] = fscanf(STDIN, '%d %s %s %s')) {
    $failure = 'failed';
    try {
        if ($db === null || $connection === 'new') {
            $db = null;
            $db = new PDO('pgsql:');
        }
        $db->beginTransaction();
        insert($db, $attempt, 'first', $column);
        $db->exec('SAVEPOINT step');
        insert($db, $attempt, 'undone', $column);
        $db->exec('ROLLBACK TO step');
        $value = insert($db, $attempt, 'last', $column, workMicros: 100_000);
        if ($ending === 'commit') {
            $failure = 'commit-failed';
            $db->commit();
            echo "committed $value\n";
        } else {
            $db->rollBack();
            echo "rolled-back\n";
        }
    } catch (PDOException $error) {
        fwrite(STDERR, "$attempt {$error->getMessage()}\n");
        $state = $error->errorInfo[0] ?? 'HY000'; // PDO's code for an error without SQLSTATE.
        echo $failure, $state === 'HY000' ? '' : " $state", "\n";
        $db = rollBack($db) ? $db : null;
    }
}
