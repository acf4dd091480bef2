package sysctl

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/marked"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// Effects implements [tasks.Declarer].
func (v Value) Effects(got string) tasks.Effects {
	_, rest := marked.Cut(got, former)
	_, rest = cutOthers(strings.TrimPrefix(rest, "unread\n"))
	_, rest, _ = strings.Cut(rest, "\n")
	e := effect.Section(strings.TrimSuffix(got, rest), v.text().Effects(v.edit))
	return part.Managing(e, tasks.Kind("kernel parameter").Of(v.live()))
}
