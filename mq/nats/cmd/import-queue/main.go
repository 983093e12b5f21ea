// SPDX-License-Identifier: MIT

// Command import-queue moves the NATS queue of an earlier version into the game's database. A server that
// needs it prints the command with its arguments. docs/operate/import-queue.md is the guide.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/mq/internal/oldqueue"
	"github.com/troupe-go/troupe/mq/nats/importer"
	"github.com/troupe-go/troupe/mq/nats/internal/connect"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/orm/sqlite"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:], os.Stdout)
	stop()
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "import-queue:", err)
		os.Exit(1)
	}
}

type arguments struct {
	importer.Config
	database, prefix, ca, cert, key string
}

func parse(args []string) (a arguments, err error) {
	fs := flag.NewFlagSet("import-queue", flag.ContinueOnError)
	fs.StringVar(&a.database, "db", "", "the game's `database`: a file or a URL")
	fs.StringVar(&a.prefix, "prefix", "", "Options.Prefix of the game's store, if the game sets it")
	fs.Func("data", "data `directory` of a node that has run an embedded NATS server; repeat it for each voter", func(dir string) error {
		a.Dirs = append(a.Dirs, dir)
		return nil
	})
	servers := fs.String("nats", "", "`URLs` of your own NATS servers, separated by commas")
	fs.StringVar(&a.ca, "nats-ca", "", "`file` with the certificate authority of those servers")
	fs.StringVar(&a.cert, "nats-cert", "", "`file` with a client certificate for those servers")
	fs.StringVar(&a.key, "nats-key", "", "`file` with the key of that certificate")
	fs.StringVar(&a.Name, "name", natsmsg.DefaultName, "the `name` that the queue had in mq.Config.Name")
	kinds := fs.String("former-kinds", "", "the game's orm.Config.FormerKinds as `KIND=FORMER,...`, or "+oldqueue.NoFormerKinds)
	fs.BoolVar(&a.AcceptLoss, "accept-loss", false, "continue if the queue is lost or does not match the database; dead letters describe the loss")
	if err := fs.Parse(args); err != nil {
		return a, err
	}
	if fs.NArg() > 0 || a.database == "" || *kinds == "" {
		return a, errors.New("-db and -former-kinds are required, and no other words are allowed; start the new build of the game, which prints the command")
	}
	a.Servers = connect.Split(*servers)
	if a.FormerKinds, err = parseKinds(*kinds); err != nil {
		return a, err
	}
	a.TLS, err = a.loadTLS()
	return a, err
}

func parseKinds(list string) (map[string]string, error) {
	if list == oldqueue.NoFormerKinds {
		return nil, nil
	}
	former := make(map[string]string)
	for pair := range strings.SplitSeq(list, ",") {
		kind, was, _ := strings.Cut(pair, "=")
		if kind == "" || was == "" || was == "FORMER" {
			return nil, fmt.Errorf("-former-kinds: %q: want the kind's current and former name, as in hero=player, or %s", pair, oldqueue.NoFormerKinds)
		}
		former[kind] = was
	}
	return former, nil
}

// loadTLS returns nil without the flags for it.
func (a *arguments) loadTLS() (*tls.Config, error) {
	if a.ca+a.cert+a.key == "" {
		return nil, nil
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if a.ca != "" {
		pem, err := os.ReadFile(a.ca)
		if err != nil {
			return nil, fmt.Errorf("-nats-ca: %w", err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("-nats-ca: %s has no certificate", a.ca)
		}
	}
	if a.cert+a.key != "" {
		pair, err := tls.LoadX509KeyPair(a.cert, a.key)
		if err != nil {
			return nil, fmt.Errorf("-nats-cert and -nats-key: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

func (a *arguments) openStore(ctx context.Context) (orm.Store, error) {
	scheme, path, isURL := strings.Cut(a.database, "://")
	if !isURL {
		scheme, path = "", a.database
	}
	switch scheme {
	case "postgres", "postgresql", "jdbc:postgresql":
		return postgres.Open(ctx, a.database, postgres.Options{Prefix: a.prefix})
	case "mysql", "mariadb", "jdbc:mysql", "jdbc:mariadb":
		return mysql.Open(a.database, mysql.Options{Prefix: a.prefix})
	case "mongodb", "mongodb+srv":
		return mongo.Open(a.database, mongo.Options{Prefix: a.prefix})
	}
	if _, err := os.Stat(path); err != nil || isURL && scheme != "sqlite" { // the error could quote a password
		return nil, errors.New("-db is neither an existing file nor a URL of PostgreSQL, MySQL, MongoDB or SQLite")
	}
	if isURL {
		return sqlite.Open(path, sqlite.Options{Prefix: a.prefix})
	}
	store, err := bolt.Open(path, bolt.Options{})
	if err != nil {
		return nil, fmt.Errorf("%w; check that no server uses the file", err)
	}
	return store, nil
}

func run(ctx context.Context, args []string, out io.Writer) error {
	a, err := parse(args)
	if err != nil {
		return err
	}
	store, err := a.openStore(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintln(out, "Importing the queue. After an interruption, run this command again.")
	result, err := importer.Run(ctx, store, a.Config)
	switch {
	case errors.Is(err, importer.ErrDone):
		fmt.Fprintln(out, "The database already has its queue. Start the game.")
		return nil
	case errors.Is(err, importer.ErrNoQueue):
		return fmt.Errorf("%w; check -db and -prefix", err)
	case errors.Is(err, importer.ErrMismatch):
		return fmt.Errorf("%w; check -data, -nats and -name. After a restore or a crash, run the earlier version until its queue "+
			"has recovered, stop it, and repeat this command. If neither helps, add -accept-loss", err)
	case err != nil:
		return err
	}
	fmt.Fprintf(out, "Imported messages: %d, events: %d, dead letters: %d. Start the game.\n", result.Messages, result.Events, result.DeadLetters)
	if result.InDoubt > 0 {
		fmt.Fprintf(out, "New dead letters: %d. Review them on the queue page.\n", result.InDoubt)
	}
	return nil
}
