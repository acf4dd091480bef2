package hostname

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// Effects implements [tasks.Declarer].
func (n Name) Effects(got string) tasks.Effects {
	return part.Managing(part.AfterLine(n.file(), got), tasks.Kind("host name").All())
}
