package cmdtree

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestWithout(t *testing.T) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.String("id", "", "")
	flags.Bool("detach", false, "")
	flags.StringP("extra-vars", "e", "", "")
	flags.CountP("verbose", "v", "")
	for line, want := range map[string]string{
		"a --id x --detach b":          "a b",
		"--id=x --detach=true a":       "a",
		"--id --detach a --id y":       "a",
		"-e --id a":                    "-e --id a",
		"-ve --id a":                   "-ve --id a",
		"-vev --id x a":                "-vev a",
		"-v=2 --id x -":                "-v=2 -",
		"--extra-vars -- --detach":     "--extra-vars --",
		"--verbose --detach -- --id x": "--verbose -- --id x",
	} {
		if got := strings.Join(without(strings.Fields(line), flags, "id", "detach"), " "); got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}
