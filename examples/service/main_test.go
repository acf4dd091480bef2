package main

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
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

func TestService(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "later")
	service := handler(thisMachine(t), greeting(dir+"/greeting"), "right")
	post := func(target, token string, status int, want ...string) {
		t.Helper()
		r, w := httptest.NewRequestWithContext(t.Context(), "POST", target, nil), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+token)
		service.ServeHTTP(w, r)
		for _, text := range want {
			if w.Code != status || !strings.Contains(w.Body.String(), text) {
				t.Errorf("%s: got %d, want %d with %s in\n%s", target, w.Code, status, text, w.Body)
			}
		}
	}
	post("/apply", "right", 200, `"result":"failed"`, `"error":"here: greeting: file `)
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	post("/apply", "wrong", 401, "wrong token")
	post("/apply?host=there", "right", 404, "no such host")
	post("/check", "right", 200, "event: progress\n", `"result":"planned"`, `"pending":["here"]`)
	post("/apply?host=here", "right", 200, `{"changed":["here"],"error":null`)
	post("/check", "right", 200, `"error":null,"pending":null`)
}

// deaf is the connection to a client that never reads.
type deaf struct {
	*httptest.ResponseRecorder
	t        *testing.T
	deadline time.Time
}

func (d *deaf) SetWriteDeadline(at time.Time) error {
	d.deadline = at
	return nil
}

func (d *deaf) Write([]byte) (int, error) {
	if d.deadline.IsZero() {
		d.t.Error("this write would block forever")
	}
	d.deadline = time.Time{}
	return 0, os.ErrDeadlineExceeded
}

// endless is a recipe that only ends if its run is canceled.
type endless struct{}

func (endless) Build(p *recipes.Play) error {
	p.Stage("endless", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(command.Command{Name: "sleep", Script: "sleep 3000", Creates: "/nonexistent"})
		return nil
	}))
	return nil
}

func TestClientThatDoesNotReadReleasesTheHosts(t *testing.T) {
	inv := thisMachine(t)
	r := httptest.NewRequestWithContext(t.Context(), "POST", "/apply", nil)
	r.Header.Set("Authorization", "Bearer right")
	handler(inv, endless{}, "right").ServeHTTP(&deaf{ResponseRecorder: httptest.NewRecorder(), t: t}, r)
	w := httptest.NewRecorder()
	handler(inv, greeting(t.TempDir()+"/greeting"), "right").ServeHTTP(w, r)
	if !strings.Contains(w.Body.String(), `{"changed":["here"],"error":null`) {
		t.Errorf("the next request got:\n%s", w.Body)
	}
}
