package callback

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
)

// inclusion is an include that waits for further hosts that include the same.
type inclusion struct {
	observe.Include
	task  string // its [key]
	hosts []string
}

type inclusions []inclusion

// item returns the label as it follows the hosts, or "".
func (i inclusion) item() string {
	if i.Label == nil {
		return ""
	}
	return " => (item=" + *i.Label + ")"
}

func (all *inclusions) add(t observe.Task, included observe.Include) {
	i := inclusion{Include: included, task: key(t), hosts: []string{t.Host}}
	for n, other := range *all {
		if other.Name == i.Name && other.item() == i.item() && !slices.Contains(other.hosts, t.Host) {
			(*all)[n].hosts = append(other.hosts, t.Host)
			return
		}
	}
	*all = append(*all, i)
}
