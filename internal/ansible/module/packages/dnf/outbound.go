package dnf

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/tasks"
)

func (t transaction) Outbound() bool {
	return t.Copies == nil && slices.ContainsFunc(t.Specs, installer.IsRemote)
}
func (k signingKey) Outbound() bool { return k.Fetched == "" && installer.IsRemote(k.Key) }

func (k signingKey) Having(got string) tasks.Task {
	_, k.Fetched, _ = strings.Cut(got, keyFollows)
	return k
}
