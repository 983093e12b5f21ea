// SPDX-License-Identifier: MIT

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
)

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

// testNames returns the sorted names of the tests, fuzz targets and examples in dir. With onlyVirtual,
// it returns those that call synctest.Test, directly or through other functions of the test files.
// It matches functions by name, so it can also return a test that runs in real time.
func testNames(dir string, onlyVirtual bool) ([]string, error) {
	uses, err := usedNames(dir)
	if err != nil {
		return nil, err
	}
	var tests []string
	for _, function := range slices.Sorted(maps.Keys(uses)) {
		isTest := testName.MatchString(function) && function != "TestMain"
		if !isTest {
			continue
		}
		if !onlyVirtual || isVirtual(function, uses, map[string]bool{}) {
			tests = append(tests, function)
		}
	}
	return tests, nil
}

// usedNames returns the identifiers in the body of each function of the test files in dir.
func usedNames(dir string) (map[string][]string, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return nil, err
	}
	uses := make(map[string][]string)
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, declaration := range file.Decls {
			function, ok := declaration.(*ast.FuncDecl)
			if !ok || function.Body == nil {
				continue
			}
			used := uses[function.Name.Name]
			for node := range ast.Preorder(function.Body) {
				if identifier, ok := node.(*ast.Ident); ok {
					used = append(used, identifier.Name)
				}
			}
			uses[function.Name.Name] = used
		}
	}
	return uses, nil
}

// isVirtual reports whether name is, or is a function that uses, an entry into virtual time.
func isVirtual(name string, uses map[string][]string, visited map[string]bool) bool {
	switch name {
	case "synctest", "InCluster", "InClusterAlone", "WithLedgers": // the last three are in internal/tests/clustertest
		return true
	}
	if visited[name] {
		return false
	}
	visited[name] = true
	return slices.ContainsFunc(uses[name], func(used string) bool { return isVirtual(used, uses, visited) })
}
