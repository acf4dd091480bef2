package lint

import (
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/value"
)

// try tests a part of the bridge that the run is certain to use at some place. A failure is reported once.
func (k *check) try(at value.Place, part python.Part) {
	if k.Try == nil {
		return
	}
	err := k.Try(part)
	if err != nil {
		k.Try = nil
		k.add(at, true, "%v", err)
	}
}
