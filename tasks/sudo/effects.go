package sudo

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// Effects implements [tasks.Declarer].
func (r Rules) Effects(got string) tasks.Effects { return part.Effects(r.file(), got) }
