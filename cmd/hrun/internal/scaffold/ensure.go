package scaffold

import (
	"cmp"
	"context"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Module is the result of [EnsureModule].
type Module struct {
	Created bool
	Problem string // what the user has to do before the package builds; may be empty
}

// EnsureModule makes the package in a directory a module, unless it is in one. It does not edit
// the user's go.mod. Clone may be empty.
func EnsureModule(ctx context.Context, dir, clone string) (Module, error) {
	file, err := gotool.Run(ctx, dir, "env", "GOMOD")
	if err != nil {
		return Module{}, err
	}
	file = strings.TrimSpace(file)
	if file == "" || file == os.DevNull {
		version, own := gotool.OwnModule()
		_, err := createModule(ctx, dir, origin{version: cmp.Or(version, "(devel)"), program: own, clone: clone, movable: true}, noFiles)
		return Module{Created: err == nil}, err
	}
	if _, err := gotool.List(ctx, dir, "-deps", "-test", "."); err != nil && ctx.Err() == nil {
		return Module{Problem: file + " lacks what the package imports; run: " + string(sh.Cmd("go", "-C", dir, "mod", "tidy"))}, nil
	}
	return Module{}, ctx.Err()
}
