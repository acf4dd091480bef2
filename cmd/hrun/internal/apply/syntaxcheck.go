package apply

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/ansible/needs"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// syntaxCheck is the result of --syntax-check. Its errors and warnings go to the standard error.
type syntaxCheck struct {
	Passed bool         `json:"passed"`
	Needs  *needs.Table `json:"needs"` // nil if no playbook has been read
}

// checkSyntax builds the play, and prints what it needs even if it has errors, since a need may be their cause.
func checkSyntax(ctx context.Context, in *invocation.Invocation, f *applyFlags, names []string) error {
	table := needs.New()
	w, err := prepare(table.In(ctx), in, f, names, true)
	result := syntaxCheck{Passed: err == nil}
	if table.Surveyed {
		result.Needs = table
	}
	title := strings.Join(names, ", ")
	if result.Passed {
		for _, warning := range w.draft.Warnings {
			in.Warn(warning)
		}
		if len(w.draft.Needs()) > 0 {
			table.AddGap(title, "the Go code that depends on facts")
		}
	}
	for _, u := range table.Unreachable { // only these quote values
		u.Reason = in.Masked(u.Reason)
	}
	if f.output.JSON() {
		return cmp.Or(err, json.NewEncoder(in.Stdout).Encode(result))
	}
	_, unwritten := io.WriteString(in.Stdout, result.text(title))
	return cmp.Or(err, unwritten)
}

func (c syntaxCheck) text(title string) string {
	var parts []string
	if c.Passed {
		parts = append(parts, title+": no errors\n")
	}
	if c.Needs != nil && (c.Passed || len(c.Needs.Install) > 0) {
		parts = append(parts, c.Needs.Text(reporttext.Hosts))
	}
	lines := strings.Split(strings.Join(parts, "\n"), "\n")
	for i, line := range lines {
		lines[i] = human.Clean(line)
	}
	return strings.Join(lines, "\n")
}
