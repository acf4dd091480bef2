package inventory

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/input"
)

// fromCommand runs a program on the control node.
func (k *keeper) fromCommand(words []string, dir string) (string, error) {
	program := input.Program{Args: words, Dir: dir, Limit: input.Secret, Time: input.Patience}
	printed, err := program.Output(k.context())
	if err != nil {
		return "", fmt.Errorf("%s: %w", words[0], err)
	}
	value, ended := strings.CutSuffix(string(input.Value(printed)), "\n")
	if ended && !strings.Contains(value, "\n") {
		value = strings.TrimSuffix(value, "\r")
	}
	return value, nil
}
