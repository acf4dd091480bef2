package apply

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// addFilter adds the flags that select tasks.
func addFilter(cmd *cobra.Command, f *recipes.Filter) {
	fs := cmd.Flags()
	fs.VarP((*tagList)(&f.Tags), "tags", "t", "only run tasks with one of these comma-separated `tags` (repeatable)")
	fs.Var((*tagList)(&f.SkipTags), "skip-tags", "skip tasks with one of these comma-separated `tags` (repeatable)")
	fs.StringArrayVar(&f.Stages, "stage", nil, "only run the stage with this `name` (repeatable)")
}

// tagList rejects an empty value, so that an unset shell variable does not select all tasks.
type tagList []string

func (l *tagList) Set(value string) error {
	tags := strings.Fields(strings.ReplaceAll(value, ",", " "))
	if len(tags) == 0 {
		return errors.New("want at least one tag")
	}
	*l = append(*l, tags...)
	return nil
}

func (l *tagList) String() string { return strings.Join(*l, ",") }
func (*tagList) Type() string     { return "tags" }

func printTags(in *invocation.Invocation, play *recipes.Play) error {
	for _, tag := range play.Tags() {
		if _, err := fmt.Fprintln(in.Stdout, human.Clean(tag)); err != nil {
			return err
		}
	}
	if needs := play.Needs(); len(needs) > 0 {
		return in.Note("the list may be incomplete until a run gathers the fact %s", needs[0])
	}
	return nil
}

// tagSuffix formats tags for --list-tasks.
func tagSuffix(tags []string) string {
	if len(tags) == 0 {
		return ""
	}
	return " [" + strings.Join(tags, ", ") + "]"
}
