// Command controller keeps hosts in the state that a recipe describes. It checks them every
// 30 seconds over connections that stay open, and applies the recipe if one has drifted:
//
//	go run ./examples/controller examples/hapx.yaml
package main

import (
	"context"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport/pool"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: controller INVENTORY")
	}
	inv, err := inventory.Load(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var recipe hapx.Recipe
	if err := inv.Parameters("hapx", &recipe); err != nil {
		log.Fatal(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	control(ctx, inv, recipe, slog.Default(), time.Tick(30*time.Second))
}

// control reconciles at once and at every tick, until the context ends.
func control(ctx context.Context, inv *inventory.Inventory, recipe recipes.Recipe, logger *slog.Logger, tick <-chan time.Time) {
	var connections pool.Pool
	defer connections.Close()
	c := runner.New(inv, runner.Options{Pool: &connections, Reporter: report.Log(logger)})
	for {
		if result, err := reconcile(ctx, c, recipe); err != nil {
			logger.Error("not reconciled", "failed", result.Failed(), "error", err)
		} else {
			logger.Info("reconciled", "changed", result.Changed())
		}
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
	}
}

// reconcile checks first, because a check takes no lock and so never blocks other runs.
func reconcile(ctx context.Context, c *runner.Client, recipe recipes.Recipe) (runner.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Minute)
	defer cancel()
	result, err := c.Check(ctx, recipe)
	if len(result.Pending()) == 0 {
		return result, err
	}
	return c.Apply(ctx, recipe)
}
