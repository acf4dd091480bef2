package apt

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// Effects implements [tasks.Declarer].
func (p Pin) Effects(got string) tasks.Effects { return part.Effects(p.file(), got) }

// Effects implements [tasks.Declarer].
func (s Source) Effects(got string) tasks.Effects { return part.Effects(s.file(), got) }
