// A load with pgx alone for benchmarks/scenarios/continuity.py, which describes it. Its argument is the stop file.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

const pause = 20 * time.Millisecond

func pay(ctx context.Context, tx pgx.Tx, number int64) error {
	var balance, id int64
	if err := tx.QueryRow(ctx, "SELECT balance FROM wallet WHERE name = 'pgx' FOR UPDATE").Scan(&balance); err != nil {
		return err
	}
	time.Sleep(pause)
	if _, err := tx.Exec(ctx, "UPDATE wallet SET balance = $1 WHERE name = 'pgx'", balance+1); err != nil {
		return err
	}
	return tx.QueryRow(ctx, "INSERT INTO payment (wallet, number) VALUES ('pgx', $1) RETURNING id", number).Scan(&id)
}

func outcome(err error) string {
	var refusal *pgconn.PgError
	if errors.As(err, &refusal) {
		return refusal.Code
	}
	if err != nil {
		return "lost"
	}
	return "ok"
}

func main() {
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, "")
	if err != nil {
		log.Fatal(err)
	}
	defer conn.Close(ctx)
	for number := int64(1); ; number++ {
		if _, err := os.Stat(os.Args[1]); err == nil {
			return
		}
		start := time.Now()
		err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return pay(ctx, tx, number) })
		fmt.Println(start.UnixMilli(), time.Since(start).Milliseconds(), outcome(err))
		time.Sleep(pause)
	}
}
