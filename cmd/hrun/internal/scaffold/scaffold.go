// Package scaffold creates the module of "hrun init".
package scaffold

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/files"
)

//go:embed templates
var templates embed.FS

// Module describes a new module. It needs either Clone or Version.
type Module struct {
	Dir     string // absolute
	Clone   string // absolute path of a clone of hrun to build against
	Version string // the release of hrun to download otherwise
}

// Name returns the name of the package, and so of the recipe.
func (m Module) Name() string {
	name := regexp.MustCompile(`[^a-z0-9]`).ReplaceAllString(strings.ToLower(filepath.Base(m.Dir)), "")
	if !token.IsIdentifier(name) || name == "main" {
		return "site"
	}
	return name
}

// Create writes the files and resolves the dependencies. If one of the files exists, it
// writes none.
func (m Module) Create(ctx context.Context) error {
	contents, err := m.render()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(m.Dir, 0o777); err != nil {
		return err
	}
	for name, text := range contents {
		if err := os.WriteFile(filepath.Join(m.Dir, name), []byte(text), 0o666); err != nil {
			return err
		}
	}
	if _, err := gotool.Run(ctx, m.Dir, "mod", "tidy"); err != nil {
		return fmt.Errorf("the files are in %s, but \"go mod tidy\" failed there: %w", m.Dir, err)
	}
	return nil
}

func (m Module) render() (map[string]string, error) {
	contents := map[string]string{}
	for _, name := range []string{"go.mod", "recipe.go", "recipe_test.go", "hosts.yaml"} {
		path := filepath.Join(m.Dir, name)
		if _, err := os.Lstat(path); err == nil {
			return nil, errors.New(path + " already exists; choose another directory")
		}
		text, err := files.RenderFS(templates, "templates/"+name+".tmpl", m)
		if err != nil {
			return nil, err
		}
		contents[name] = text
	}
	return contents, nil
}

// CloneAround returns the clone of hrun that contains the absolute path, or "".
func CloneAround(path string) string {
	for last := ""; path != last; last, path = path, filepath.Dir(path) {
		if text, _ := os.ReadFile(filepath.Join(path, "go.mod")); strings.HasPrefix(string(text), "module "+gotool.Hrun+"\n") {
			return path
		}
	}
	return ""
}
