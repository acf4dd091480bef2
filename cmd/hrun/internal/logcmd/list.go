package logcmd

import (
	"fmt"
	"iter"
	"strings"
	"text/tabwriter"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/history"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/runner/report/human"
)

func (f *logFlags) list(in *invocation.Invocation, store history.Store, runs iter.Seq[*record.Run]) error {
	table := tabwriter.NewWriter(in.Stdout, 0, 0, 2, ' ', 0)
	n := 0
	for run := range runs {
		n++
		if f.output.JSON() {
			if err := writeRun(in.Stdout, run); err != nil {
				return written(err)
			}
		} else {
			if n == 1 {
				_, _ = fmt.Fprintln(table, "ID\tSTARTED\tUSER\tRESULT\tHOSTS\tCHANGES\tCOMMAND") // Flush has the error
			}
			_, _ = fmt.Fprintln(table, row(in, run))
		}
		if n == f.most {
			break
		}
	}
	switch {
	case store.Off:
		_ = in.Note("the history is off; see HRUN_HISTORY")
	case store.Dir == "":
		_ = in.Note("runs are not recorded without a home directory; set HOME or XDG_STATE_HOME")
	case n == 0:
		_ = in.Note("%s", f.nothing())
	}
	return written(table.Flush())
}

func row(in *invocation.Invocation, run *record.Run) string {
	user, _, _ := strings.Cut(run.User, "@")
	changes := "-"
	if n := run.Total().Changed; n > 0 {
		changes = fmt.Sprint(n)
	}
	command := strings.TrimPrefix(run.CommandLine(), in.Config.Name+" ")
	return fmt.Sprintf("%s\t%s\t%s\t%s\t%d\t%s\t%s",
		oneLine(run.ID), run.Started.Local().Format("2006-01-02 15:04"), oneLine(user), run.Result(), len(run.Hosts), changes, oneLine(command))
}

func oneLine(text string) string {
	return strings.NewReplacer("\n", `\n`, "\t", " ").Replace(human.Clean(text))
}
