package main

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// greeting is a recipe for one file, named by its path.
type greeting string

func (g greeting) Build(p *recipes.Play) error {
	p.Stage("greeting", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: string(g), Body: "hello\n"})
		return nil
	}))
	return nil
}

func thisMachine(t *testing.T) *inventory.Inventory {
	inv, err := inventory.New(inventory.Host{Name: "here", Connection: inventory.Connection{Kind: inventory.Local, State: t.TempDir()}})
	if err != nil {
		t.Fatal(err)
	}
	return inv
}

// outcomes is a log that passes on the last line of each round.
type outcomes chan string

func (o outcomes) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("reconciled")) {
		o <- string(line)
	}
	return len(line), nil
}

func TestControllerRepairsDrift(t *testing.T) {
	inv, path := thisMachine(t), filepath.Join(t.TempDir(), "greeting")
	tick, rounds := make(chan time.Time), make(outcomes)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { control(t.Context(), inv, greeting(path), slog.New(slog.NewTextHandler(rounds, nil)), tick) })
	expect := func(want string) {
		t.Helper()
		got := <-rounds
		if text, _ := os.ReadFile(path); !strings.Contains(got, want) || string(text) != "hello\n" {
			t.Errorf("logged %s, want %s; the file has %q", got, want, text)
		}
	}
	expect("changed=[here]")
	tick <- time.Time{}
	expect("changed=[]")
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	tick <- time.Time{}
	expect("changed=[here]")
}
