// SPDX-License-Identifier: MIT

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// manifest is the part of a package.json that matters here.
type manifest struct {
	Name, Version, Main string
	Private             bool
}

func readManifest(dir string) (m manifest, err error) {
	text, err := os.ReadFile(filepath.Join(dir, "package.json"))
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	return m, err
}

// clientPackages returns the directories of the packages for clients, relative to root.
func clientPackages(root string) (dirs []string, err error) {
	files, err := filepath.Glob(filepath.Join(root, "clients", "*", "package.json"))
	for _, file := range files {
		dir, e := filepath.Rel(root, filepath.Dir(file))
		m, e2 := readManifest(filepath.Dir(file))
		if err = errors.Join(err, e, e2); !m.Private {
			dirs = append(dirs, filepath.ToSlash(dir))
		}
	}
	return dirs, err
}

// npmPackages returns those of them that have code for npm. Unity takes its packages from git.
func npmPackages(root string) (dirs []string, err error) {
	all, err := clientPackages(root)
	for _, dir := range all {
		m, e := readManifest(filepath.Join(root, dir))
		if err = errors.Join(err, e); m.Main != "" {
			dirs = append(dirs, dir)
		}
	}
	return dirs, err
}

// writePackageVersions gives the clients' packages the version of the modules.
func writePackageVersions(root, version string) error {
	dirs, err := clientPackages(root)
	for _, dir := range dirs {
		_, e := repo.Output(filepath.Join(root, dir), nil, "npm", "version", strings.TrimPrefix(version, "v"),
			"--no-git-tag-version", "--allow-same-version", "--ignore-scripts")
		err = errors.Join(err, e)
	}
	return err
}

// installPackages packs each npm package, and loads it from its tarball in an empty folder
// below tmp.
func installPackages(tmp, source, version string) error {
	dirs, err := npmPackages(source)
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		m, err := readManifest(filepath.Join(source, dir))
		if err != nil {
			return err
		}
		user := filepath.Join(tmp, "page-"+filepath.Base(dir))
		if err := errors.Join(os.Mkdir(user, 0o755), os.WriteFile(filepath.Join(user, "package.json"), []byte("{}"), 0o644)); err != nil {
			return err
		}
		packed, err := repo.Output(filepath.Join(source, dir), nil, "npm", "pack", "--json", "--pack-destination", user)
		if err != nil {
			return err
		}
		var tarball []struct{ Filename, Version string }
		if err := json.Unmarshal([]byte(packed), &tarball); err != nil || len(tarball) != 1 || "v"+tarball[0].Version != version {
			return fmt.Errorf("npm pack of %s as %s says: %s", dir, version, packed)
		}
		if _, err := repo.Output(user, nil, "npm", "install", "--no-audit", "--no-fund", "--prefer-offline", "./"+tarball[0].Filename); err != nil {
			return err
		}
		if _, err := os.Stat(filepath.Join(user, "node_modules", m.Name, "LICENSE")); err != nil {
			return fmt.Errorf("the package %s has no license: %w", m.Name, err)
		}
		if _, err := repo.Output(user, nil, "node", "--input-type=module", "-e", "await import("+fmt.Sprintf("%q", m.Name)+")"); err != nil {
			return err
		}
	}
	return nil
}
