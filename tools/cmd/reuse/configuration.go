// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// irrelevantVariable matches the environment variables that differ between runs of the same check.
// All others count, because a trace does not show which ones a program reads.
var irrelevantVariable = regexp.MustCompile(`^(` +
	`_|PWD|OLDPWD|SHLVL|COLUMNS|LINES|WINDOWID|(TERM|TMUX|SSH_|XDG_SESSION_)\w*|` + // of the shell and the terminal
	`MAKE\w*|MFLAGS|SEEDS|SERVERS|FUZZTIME|FUZZJOBS|FROM|` + // make turns these into arguments
	`GOGC|GOTOOLCHAIN` + // some targets set GOGC, and the settings have GOVERSION
	`)=`)

// currentConfiguration returns a digest of everything but files that a result depends on.
// It fails if results cannot be reused safely.
func currentConfiguration() (string, error) {
	if err := checkTracing(); err != nil {
		return "", err
	}
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	rules, err := hashFile(self)
	if err != nil {
		return "", err
	}
	settings, err := goSettings()
	if err != nil {
		return "", err
	}
	servers, err := serverVersions()
	if err != nil {
		return "", err
	}
	variables := slices.DeleteFunc(os.Environ(), irrelevantVariable.MatchString)
	slices.Sort(variables)
	return digest(slices.Concat([]string{rules, settings, strconv.Itoa(os.Geteuid())}, servers, variables)...), nil
}

func goSettings() (string, error) {
	out, err := repo.Output("", nil, "go", "env", "-json")
	if err != nil {
		return "", err
	}
	var settings map[string]string
	if err := json.Unmarshal([]byte(out), &settings); err != nil {
		return "", fmt.Errorf("go env: %w", err)
	}
	delete(settings, "GOGCCFLAGS")  // contains a random folder
	delete(settings, "GOTOOLCHAIN") // GOVERSION has the result
	return fmt.Sprint(settings), nil
}

// serverVersions asks the database servers that the tests are configured to use.
func serverVersions() ([]string, error) {
	if os.Getenv("TROUPE_TEST_MONGO") != "" {
		return nil, errors.New("the version of the server in TROUPE_TEST_MONGO is unknown; use TROUPE_TEST_MONGOD")
	}
	var versions []string
	for _, server := range []struct{ variable, driver string }{
		{"TROUPE_TEST_POSTGRES", "pgx"},
		{"TROUPE_TEST_MYSQL", "mysql"},
	} {
		address := os.Getenv(server.variable)
		if address == "" {
			continue
		}
		version, err := serverVersion(server.driver, address)
		if err != nil {
			return nil, fmt.Errorf("get the version of the server in %s: %w", server.variable, err)
		}
		versions = append(versions, version)
	}
	return versions, nil
}

func serverVersion(driver, address string) (string, error) {
	db, err := sql.Open(driver, address)
	if err != nil {
		return "", err
	}
	defer db.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	var version string
	err = db.QueryRowContext(ctx, "SELECT version()").Scan(&version)
	return version, err
}

func digest(parts ...string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return fmt.Sprintf("%x", sum[:16])
}
