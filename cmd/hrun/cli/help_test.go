package cli_test

import (
	"bytes"
	"context"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// Help must fit a narrow terminal, so no line is wider than the table of exit codes.
func TestHelpIsNarrow(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"", "apply", "plan", "exec", "ssh", "facts", "recipes", "doc", "secret", "vault", "vault rekey", "certificate", "version"} {
		var out bytes.Buffer
		p := cli.Program{Args: strings.Fields("help " + command), Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }}
		if status := p.Run(context.Background()); status != 0 {
			t.Fatalf("help %s: exit status %d: %s", command, status, out.String())
		}
		for line := range strings.Lines(out.String()) {
			if width := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); width > 96 {
				t.Errorf("help %s: %d columns: %s", command, width, line)
			}
		}
	}
}

// Every command's help starts with its usage, and shows each flag once, even one that is in no group.
func TestHelpLayout(t *testing.T) {
	t.Parallel()
	var check func(*cobra.Command)
	check = func(cmd *cobra.Command) {
		var out strings.Builder
		cmd.SetOut(&out)
		cmd.Flags().Bool("added-later", false, "has no group")
		if err := cmd.Help(); err != nil {
			t.Fatal(err)
		}
		start := `\AUsage:\n(  ` + cmd.CommandPath() + `\b.*\n)+\n`
		if !cmd.HasParent() || !cmd.Parent().HasParent() {
			start += "Examples:\n"
		}
		if !regexp.MustCompile(start).MatchString(out.String()) {
			t.Errorf("%s starts with:\n%.300s", cmd.CommandPath(), &out)
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if n := len(regexp.MustCompile(`(?m)^  (-\w,|   ) --`+f.Name+`[ \[]`).FindAllString(out.String(), -1)); n != 1 && !f.Hidden {
				t.Errorf("%s shows --%s %d times", cmd.CommandPath(), f.Name, n)
			}
		})
		if want := map[string]string{
			"hrun":             `(?s)\n  hrun apply \./site .*\nConfigure hosts:\n  init .*\nOther commands:\n.*\nExit codes:`,
			"hrun apply":       `(?s)\n  hrun apply PLANFILE\n.*\nCommon flags:\n  -i, --inventory.*-C, --check.*\nPreview flags:\n.*\nConnection flags:\n  -u, --user.*--unsigned.*\nOther flags:\n +--added-later .*\nExit codes:`,
			"hrun secret list": `Examples:\n  hrun secret list -i hosts.yaml\n\n`,
		}[cmd.CommandPath()]; !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("%s does not match %s:\n%s", cmd.CommandPath(), want, &out)
		}
		for _, sub := range cmd.Commands() {
			if n := strings.Count(out.String(), "  "+sub.Short+"\n"); n != 1 && sub.IsAvailableCommand() {
				t.Errorf("%s is listed %d times", sub.CommandPath(), n)
			}
			check(sub)
		}
	}
	check((&cli.Program{Compile: true}).Command())
}

func TestShortHelpFitsTwoScreens(t *testing.T) {
	t.Parallel()
	for args, short := range map[string]bool{"apply -h": true, "plan site.yml -vh": true, "apply --help": false, "help plan": false} {
		var out strings.Builder
		p := cli.Program{Args: strings.Fields(args), Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }}
		status := p.Run(t.Context())
		text := out.String()
		fits := strings.Count(text, "\n") <= 2*24 && strings.Contains(text, `--help" for all flags`)
		if status != 0 || fits != short || !strings.Contains(text, "--inventory") || strings.Contains(text, "--forks") == short {
			t.Errorf("%s: exit status %d:\n%s", args, status, text)
		}
	}
}
