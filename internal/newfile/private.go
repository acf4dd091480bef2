package newfile

import "github.com/hrun-dev/hrun/tasks"

// MarkPrivate marks the steps of a file if one of its modes, old or new, lets only the owner read it.
func MarkPrivate(steps []tasks.Step, modes ...uint32) {
	for _, mode := range modes {
		for i := range steps {
			steps[i].Private = steps[i].Private || mode&0o044 == 0
		}
	}
}
