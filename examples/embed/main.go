// Command embed applies a built-in recipe from a Go program:
//
//	go run ./examples/embed examples/hapx.yaml
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: embed INVENTORY")
		os.Exit(64)
	}
	if err := run(ctx, os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, path string) error {
	inv, err := inventory.Load(path)
	if err != nil {
		return err
	}
	recipe := recipes.Bind("hapx", hapx.Recipe{}) // fields that are set here override the inventory
	c := runner.New(inv, runner.Options{
		Reporter: report.Func(func(e report.Event) {
			switch {
			case e.Kind == report.Warning:
				fmt.Println("warning:", e.Warning)
			case e.Kind == report.Task && e.Result != report.OK:
				fmt.Println(e.Host, e.Task, e.Result)
			}
		}),
	})
	result, err := c.Apply(ctx, recipe)
	for name, host := range result.Hosts {
		fmt.Printf("%s: %d changed\n", name, host.Changed)
	}
	return err
}
