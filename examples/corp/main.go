// Command corp is a company's own tool. It has hrun's commands under "corp infra", for the
// servers in an export of its asset database:
//
//	go run ./examples/corp --assets assets.json infra exec web -- uptime
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := command().ExecuteContext(ctx)
	stop()
	if exit, ok := errors.AsType[*cli.ExitError](err); ok {
		os.Exit(exit.Status)
	} else if err != nil {
		os.Exit(1)
	}
}

func command() *cobra.Command {
	root := &cobra.Command{Use: "corp", Short: "The tools of Example Corp"}
	assets := root.PersistentFlags().String("assets", "assets.json", "`file` with the list of servers")
	infra := &cli.Program{
		Name:      "corp infra",
		Recipes:   []cli.Recipe{cli.Of("banner", "the login banner", Banner{Path: "/etc/motd"})},
		Inventory: func(context.Context) (*inventory.Inventory, error) { return servers(*assets) },
	}
	root.AddCommand(infra.Command())
	return root
}

// servers builds an inventory from records such as {"name": "web1", "ip": "192.0.2.1", "role": "web"}.
func servers(path string) (*inventory.Inventory, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var records []struct{ Name, IP, Role string }
	if err := json.Unmarshal(data, &records); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	var hosts []inventory.Host
	for _, r := range records {
		hosts = append(hosts, inventory.Host{Name: r.Name, Groups: []string{r.Role}, Connection: inventory.Connection{Address: r.IP}})
	}
	return inventory.New(hosts...)
}

// Banner is a recipe that tells users whose server they have logged in to.
type Banner struct{ Path string }

// Build puts the banner on every host.
func (b Banner) Build(p *recipes.Play) error {
	p.Stage("banner", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: b.Path, Body: h.Name + " belongs to Example Corp.\n"})
		return nil
	}))
	return nil
}
