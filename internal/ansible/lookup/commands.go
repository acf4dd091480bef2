package lookup

import (
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

// maxOutput limits what a command prints or a server sends, in bytes.
const maxOutput = 256 << 20

func output(c Context, command string) (string, error) {
	if err := c.ControlNode().AdmitCommand(c.Dir(), command); err != nil {
		return "", err
	}
	printed, err := input.Program{Args: []string{"/bin/sh", "-c", command}, Dir: c.Dir(), Limit: maxOutput}.Output(c.Context())
	return string(printed), err
}

func pipe(c Context, command string, _ *options) ([]any, error) {
	text, err := output(c, command)
	return []any{strings.TrimRightFunc(text, unicode.IsSpace)}, err
}

func lines(c Context, command string, _ *options) ([]any, error) {
	text, err := output(c, command)
	return splitLines(text), err
}

func splitLines(text string) (all []any) {
	for line := range strings.Lines(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)) {
		all = append(all, strings.TrimSuffix(line, "\n"))
	}
	return all
}
