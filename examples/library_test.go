package examples_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/file"
)

// These functions do what docs/go/library.md describes, and include its code.

func deploy(ctx context.Context, inv *inventory.Inventory, site recipes.Recipe) error {
	c := runner.New(inv, runner.Options{Reporter: report.Log(slog.Default())})
	result, err := c.Apply(ctx, recipes.Bind("site", site))
	for name, host := range result.Hosts {
		fmt.Println(name, host.Changed, host.Err, host.Rollback)
	}
	return err
}

func applyReviewed(ctx context.Context, job *runner.Job, review func(plan.Plan) error) error {
	made, _, err := job.Plan(ctx)
	if err != nil {
		return err
	}
	if err := review(made); err != nil {
		return err
	}
	_, err = job.ApplyPlan(ctx, made)
	return err
}

func openPlan(ctx context.Context, path string) (plan.Plan, *inventory.Inventory, error) {
	saved, signature, err := plan.ReadSigned(path)
	if err != nil {
		return saved, nil, err
	}
	inv, err := plan.Trust{}.Load(ctx, saved, signature, func(ctx context.Context) (*inventory.Inventory, error) {
		return inventory.Sources{Context: ctx, Extra: saved.Extra}.Load(saved.Inventory...)
	})
	return saved, inv, err
}

func withDocker(inv *inventory.Inventory) *runner.Client {
	docker := local.Prefix(func(h inventory.Host) []string { return []string{"docker", "exec", "-i", h.Name} })
	return runner.New(inv, runner.Options{Dialers: transport.ByKind{"docker": docker}})
}

// note is a recipe that writes its text into the state directory of each host.
type note string

func (n note) Build(p *recipes.Play) error {
	p.Stage("note", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: h.Connection.State + "/note", Body: string(n)})
		return nil
	}))
	return nil
}

func TestLibraryManual(t *testing.T) {
	for _, block := range regexp.MustCompile("(?s)```go .*?\n(func .*?)```").FindAllSubmatch(read(t, "../docs/go/library.md"), -1) {
		if !bytes.Contains(read(t, "library_test.go"), block[1]) {
			t.Errorf("this file lacks\n%s", block[1])
		}
	}
	dir := t.TempDir()
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	if err := os.WriteFile(dir+"/docker", []byte("#!/bin/sh\n"+`[ "$1 $2 $3" = "exec -i web1" ] && shift 3 && exec "$@"`), 0o700); err != nil {
		t.Fatal(err)
	}
	hosts := func(kind inventory.Kind) *inventory.Inventory {
		inv, err := inventory.New(inventory.Host{Name: "web1", Connection: inventory.Connection{Kind: kind, State: dir}})
		if err != nil {
			t.Fatal(err)
		}
		return inv
	}
	if err := deploy(t.Context(), hosts(inventory.Local), note("first")); err != nil || string(read(t, dir+"/note")) != "first" {
		t.Fatalf("not deployed: %v", err)
	}
	job, err := withDocker(hosts("docker")).Prepare(t.Context(), note("second"))
	if err == nil {
		err = applyReviewed(t.Context(), job, func(plan.Plan) error { return nil })
	}
	if err != nil || string(read(t, dir+"/note")) != "second" {
		t.Errorf("the plan was not applied: %v", err)
	}
	unsigned := plan.Plan{Inventory: []string{dir + "/hosts"}}
	if err := unsigned.Write(dir + "/plan"); err != nil {
		t.Fatal(err)
	}
	if _, _, err := openPlan(t.Context(), dir+"/plan"); !errors.As(err, new(*plan.UntrustedError)) {
		t.Errorf("an unsigned plan: %v", err)
	}
}
