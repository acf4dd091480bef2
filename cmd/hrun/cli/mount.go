package cli

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
)

// ExitError is the error of a mounted command. Its message has been printed already.
type ExitError struct {
	Status int // the exit status that hrun would have
	Err    error
}

func (e *ExitError) Error() string { return fmt.Sprintf("exit status %d", e.Status) }

// Unwrap returns the cause, whose text may hold secrets.
func (e *ExitError) Unwrap() error { return e.Err }

// Command returns hrun's commands under the last word of Name, for AddCommand of another
// cobra command. They print their own errors and return an [*ExitError]. Args is not used,
// streams that are nil are those of the parent, and signals are left to the parent's context.
func (p *Program) Command() *cobra.Command {
	root := p.root()
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return p.within(cmd, func() error { return suggestFlag(cmd, err) })
	})
	wrap := func(step func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
		if step == nil {
			return nil
		}
		return func(cmd *cobra.Command, args []string) error {
			return p.within(cmd, func() error { return step(cmd, args) })
		}
	}
	walk(root, func(cmd *cobra.Command) {
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.Args, cmd.RunE = wrap(cmd.Args), wrap(cmd.RunE)
	})
	return root
}

// walk calls f for the command and all below it.
func walk(cmd *cobra.Command, f func(*cobra.Command)) {
	f(cmd)
	for _, sub := range cmd.Commands() {
		walk(sub, f)
	}
}

func (p *Program) name() string { return cmp.Or(p.Name, "hrun") }

var commandInText = regexp.MustCompile(`\bhrun\s(apply|certificate|exec|facts|init|inventory|plan|recipes|secret)\b`)

// renamed puts the program's name into the commands that a text suggests.
func (p *Program) renamed(text string) string {
	var b strings.Builder
	done := 0
	for _, at := range commandInText.FindAllStringIndex(text, -1) {
		end := at[0] + len("hrun")
		if !strings.HasSuffix(text[:end], p.name()) { // a name such as my-hrun is already there
			b.WriteString(text[done:at[0]] + p.name())
			done = end
		}
	}
	return b.String() + text[done:]
}

// adaptHelp fits a command's help to the program's name and inventory.
func (p *Program) adaptHelp(cmd *cobra.Command) {
	cmd.Long, cmd.Example = p.renamed(cmd.Long), p.renamed(cmd.Example)
	if p.Inventory != nil {
		optional := strings.NewReplacer(" -i INVENTORY", "", " -i hosts.yaml", "")
		cmd.Use, cmd.Long, cmd.Example = optional.Replace(cmd.Use), optional.Replace(cmd.Long), optional.Replace(cmd.Example)
	}
}
