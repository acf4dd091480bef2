package command

import (
	"fmt"
	"io"
	"os"
	"path"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// largest is the size limit for a script, in bytes.
const largest = 1 << 20

// Local reads a script from a file on the control node. Relative paths are
// resolved against the working directory.
//
// A script without "#!", or for sh, dash or ash, is embedded unchanged, so $0
// is not its name. Any other script is piped to its interpreter through
// /dev/stdin, so it cannot use [Command.Input]. No file is left on the host.
//
// It returns an [*io/fs.PathError] if the file cannot be read.
func Local(file string) (sh.Script, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }() // it was only read
	body, err := io.ReadAll(io.LimitReader(f, largest+1))
	switch {
	case err != nil:
		return "", err
	case len(body) > largest:
		return "", fmt.Errorf("%s exceeds the 1 MiB limit for a script", file)
	case !utf8.Valid(body) || strings.ContainsRune(string(body), 0):
		return "", fmt.Errorf("%s is not a script: it contains binary data", file)
	}
	first, _, _ := strings.Cut(string(body), "\n")
	line, interpreted := strings.CutPrefix(first, "#!")
	words := strings.Fields(line)
	switch {
	case !interpreted:
		return sh.Script(body), nil
	case len(words) == 0 || !path.IsAbs(words[0]):
		return "", fmt.Errorf("%s begins with %q, want an absolute interpreter path", file, first)
	}
	switch path.Base(words[len(words)-1]) {
	case "sh", "dash", "ash":
		return sh.Script(body), nil
	}
	return sh.Feed(body, sh.Cmd(words[0], append(words[1:], "/dev/stdin")...)), nil
}
