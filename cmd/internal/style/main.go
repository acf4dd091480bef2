// Command style checks rules that vet and staticcheck lack: the header of an if or a switch does
// not hide an effect, a test neither skips silently nor depends on luck, and no call that feeds a hash
// has %q among its own arguments. It reads all Go files below the current directory.
package main

import (
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
)

func main() {
	if err := check(os.DirFS(".")); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// check returns an error with a line for each violation.
func check(tree fs.FS) error {
	var violations []error
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && entry.Name() == "testdata" {
			return fs.SkipDir
		}
		if entry.IsDir() || path.Ext(name) != ".go" {
			return nil
		}
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, statement := range hiddenEffects(file) {
			violations = append(violations, fmt.Errorf("%s: move this statement out of the header", positions.Position(statement.Pos())))
		}
		for _, v := range slices.Concat(unreliableTests(name, file), unstableDigests(name, file)) {
			violations = append(violations, fmt.Errorf("%s: %s", positions.Position(v.at.Pos()), v.advice))
		}
		return nil
	})
	return errors.Join(append(violations, err)...)
}
