package flags

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/inventory"
)

// readPasswordFile returns the content of a password file or, like Ansible, its output if it
// is a program. The executable bit is not enough, because some file systems set it on
// every file. Live gets the program's messages while it runs, and may be nil.
func readPasswordFile(ctx context.Context, file string, live io.Writer, args ...string) (text []byte, ran bool, err error) {
	if file, err = expandHome(file); err != nil {
		return nil, false, err
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Mode().Perm()&0o111 == 0 {
		text, err := input.File(ctx, file, input.Secret)
		return text, false, err
	}
	if text, err = input.File(ctx, file, input.Secret); err == nil && !bytes.HasPrefix(input.Text(text), []byte("#!")) && !bytes.Contains(input.Value(text), []byte{0}) {
		return text, false, nil
	}
	program := input.Program{Args: append([]string{paths.Abs(file)}, args...), Limit: input.Secret, Time: input.Patience, Confidential: true, Live: live}
	text, err = program.Output(ctx)
	if exit, failed := errors.AsType[*exec.ExitError](err); failed && live != nil {
		err = exit // without its stderr, which has been shown
	}
	if err != nil {
		return nil, true, fmt.Errorf("running the executable %s: %w", paths.Abs(file), err)
	}
	return text, true, nil
}

func expandHome(file string) (string, error) {
	rest, ok := strings.CutPrefix(file, "~/")
	if !ok {
		return file, nil
	}
	home, err := os.UserHomeDir()
	return filepath.Join(home, rest), err
}

// passwordIn returns the first line of a password file that is not blank. Surrounding spaces
// count only in the output of a program.
func passwordIn(ctx context.Context, file string) (inventory.Password, error) {
	text, ran, err := readPasswordFile(ctx, file, nil)
	if err != nil {
		return "", err
	}
	for line := range strings.SplitSeq(string(input.Text(text)), "\n") {
		if trimmed := strings.TrimSpace(line); trimmed != "" && ran {
			return inventory.Password(line), nil
		} else if trimmed != "" {
			return inventory.Password(trimmed), nil
		}
	}
	return "", fmt.Errorf("%s is empty", file)
}
