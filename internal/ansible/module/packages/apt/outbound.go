package apt

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/tasks"
)

func (d download) Outbound() bool { return installer.IsRemote(d.URL) }
func (a archives) Outbound() bool {
	return a.Copies == nil && slices.ContainsFunc(a.Sources, installer.IsRemote)
}
func (k trustedKey) Outbound() bool { return k.Fetched == "" && installer.IsRemote(k.Source) }

func (k trustedKey) Having(got string) tasks.Task {
	_, k.Fetched, _ = strings.Cut(got, sourceFollows)
	return k
}
