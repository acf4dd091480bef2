package scaffold

import (
	"context"
	"fmt"
	"io/fs"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/examples"
	"github.com/hrun-dev/hrun/internal/hostrecord"
)

// shop is the example that is a Go module, and not only an inventory.
const (
	shop        = "shop"
	shopSummary = "A Go service with nginx and PostgreSQL, and its recipe."
	shopGuide   = `The service is in cmd/shop, and its recipe in deploy. Test it without a server:

  go test ./...

Then put your servers in hosts.yaml, preview the deployment, and apply it:

  hrun apply ./deploy -i hosts.yaml --check --diff
  hrun apply ./deploy -i hosts.yaml
`
)

func initShop(ctx context.Context, in *invocation.Invocation, dir, clone string) error {
	if _, err := newModule(ctx, in, dir, clone, shopFiles); err != nil {
		return err
	}
	_, err := fmt.Fprintf(in.Stdout, "Created the shop.\n\n%s", guideIn(dir, in.WithName(shopGuide)))
	return err
}

func shopFiles(m module) (all []file, err error) {
	tree := examples.Shop()
	err = fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(tree, name)
		text := strings.Replace(string(data), hostrecord.Variable+": "+shop+"\n", m.RecordSetting()+"\n", 1)
		all = append(all, file{name, text})
		return err
	})
	return all, err
}
