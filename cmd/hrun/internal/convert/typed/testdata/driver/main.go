// The driver applies a role or a port to all hosts of an inventory, and prints the outcomes in JSON.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"log"
	"os"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

// ports is filled by a generated file.
var ports = map[string]recipes.Role{}

type recipe struct{ Name string }

func (r recipe) Build(p *recipes.Play) error {
	if port, ok := ports[r.Name]; ok {
		return p.On("all", port)
	}
	return p.On("all", playbook.Role{Name: r.Name}.In(p))
}

func main() {
	inv, err := inventory.Load(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	result, err := runner.New(inv, runner.Options{}).Apply(context.Background(), recipe{os.Args[2]})
	if len(result.Hosts) == 0 {
		log.Fatal(err)
	}
	type outcome struct {
		Changed bool
		Error   string
	}
	outcomes := map[string]outcome{}
	for _, host := range result.Hosts {
		if host.Err != nil {
			err = nil // otherwise it is one of the build, which stops all hosts
		}
	}
	for name, host := range result.Hosts {
		o := outcome{Changed: host.Changed > 0}
		if err := cmp.Or(host.Err, err); err != nil {
			o.Error = err.Error()
		}
		outcomes[name] = o
	}
	if err := json.NewEncoder(os.Stdout).Encode(outcomes); err != nil {
		log.Fatal(err)
	}
}
