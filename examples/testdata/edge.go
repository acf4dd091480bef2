package main

import (
	"context"
	"fmt"
	"log"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
)

func main() {
	inv, err := inventory.New(inventory.Host{Name: "here", Connection: inventory.Connection{Kind: inventory.Local}})
	if err != nil {
		log.Fatal(err)
	}
	results, err := runner.New(inv, runner.Options{}).Exec(context.Background(), "all", "echo $((6 * 7))")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(results["here"].Stdout)
}
