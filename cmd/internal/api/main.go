// Command api guards the module's exported API. Run it in the module's root:
//
//	api write       updates api.txt, the list of all exports, and stored.txt, the names in saved plans
//	api promise     also marks every line as promised, for a release
//	api deprecated  lists the uses of deprecated names, and fails if there are any
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// listFile is relative to the module's root.
const listFile = "cmd/internal/api/api.txt"

func main() {
	if err := run(".", strings.Join(os.Args[1:], " ")); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(root, command string) error {
	switch command {
	case "write", "promise":
		c, err := compareList(root)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(root, listFile), []byte(c.text(command == "promise")), 0o644); err != nil {
			return err
		}
		return errors.Join(errorOf(c.broken), writeStoredNames(root, c.stored))
	case "deprecated":
		uses, err := deprecatedUses(root)
		if err != nil {
			return err
		}
		return errorOf(uses)
	}
	return errors.New("usage: api write|promise|deprecated")
}

func errorOf(lines []string) error {
	if len(lines) == 0 {
		return nil
	}
	return errors.New(strings.Join(lines, "\n"))
}
