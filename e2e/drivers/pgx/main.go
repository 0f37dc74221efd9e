// A client of ../judge.py, which describes its input and output.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

var ctx = context.Background()

func insert(tx pgx.Tx, attempt int64, part, column string) (value int64, err error) {
	err = tx.QueryRow(ctx, "INSERT INTO entry (attempt, part) VALUES ($1, $2) RETURNING "+column, attempt, part).Scan(&value)
	return value, err
}

func write(tx pgx.Tx, attempt int64, column string) (int64, error) {
	if _, err := insert(tx, attempt, "first", column); err != nil {
		return 0, err
	}
	step, err := tx.Begin(ctx)
	if err != nil {
		return 0, err
	}
	if _, err := insert(step, attempt, "undone", column); err != nil {
		return 0, err
	}
	if err := step.Rollback(ctx); err != nil {
		return 0, err
	}
	return insert(tx, attempt, "last", column)
}

func transact(db *pgx.Conn, attempt int64, column, ending string) string {
	tx, err := db.Begin(ctx)
	if err != nil {
		return failure("failed", attempt, err)
	}
	defer tx.Rollback(ctx)
	value, err := write(tx, attempt, column)
	if err != nil {
		return failure("failed", attempt, err)
	}
	time.Sleep(100 * time.Millisecond)
	if ending == "rollback" {
		return "rolled-back"
	}
	if err := tx.Commit(ctx); err != nil {
		return failure("commit-failed", attempt, err)
	}
	return fmt.Sprint("committed ", value)
}

func failure(outcome string, attempt int64, err error) string {
	log.Println(attempt, err)
	if answer, ok := errors.AsType[*pgconn.PgError](err); ok {
		return outcome + " " + answer.Code
	}
	return outcome
}

func main() {
	var db *pgx.Conn
	for {
		var attempt int64
		var connection, column, ending string
		_, err := fmt.Scanln(&attempt, &connection, &column, &ending)
		if err != nil {
			return
		}
		if db != nil && connection == "new" {
			db.Close(ctx)
		}
		if db == nil || db.IsClosed() {
			if db, err = pgx.Connect(ctx, ""); err != nil {
				fmt.Println(failure("failed", attempt, err))
				continue
			}
		}
		fmt.Println(transact(db, attempt, column, ending))
	}
}
