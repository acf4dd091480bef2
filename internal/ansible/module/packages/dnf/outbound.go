package dnf

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks"
)

func (k signingKey) Outbound() bool { return k.Fetched == "" && installer.IsRemote(k.Key) }

func (k signingKey) Having(got string) tasks.Task {
	_, k.Fetched, _ = strings.Cut(got, keyFollows)
	return k
}
