package apt

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks"
)

func (d download) Outbound() bool   { return installer.IsRemote(d.URL) }
func (k trustedKey) Outbound() bool { return k.Fetched == "" && installer.IsRemote(k.Source) }

func (k trustedKey) Having(got string) tasks.Task {
	_, k.Fetched, _ = strings.Cut(got, sourceFollows)
	return k
}
