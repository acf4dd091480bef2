package rebuildtest_test

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// draw returns a new value that it has saved in a file. It reads another, so hrun has to build again.
func (a *artifact) draw(path string) string {
	token := rand.Text()
	a.hideInputs()
	recipes.Must(0, os.WriteFile(path, []byte("token: "+token+"\n"), 0o600))
	return token
}

func (a *artifact) sendToken(h *recipes.Host, token string) {
	h.Do(file.Content{Path: a.dir + "/out/token", Body: "token: " + token + "\n"})
}

func TestSavedValueIsTheOneThatHostsGet(t *testing.T) {
	t.Parallel()
	send := func(a *artifact, p *recipes.Play, token string) error {
		return a.onWeb(p, func(h *recipes.Host) { a.sendToken(h, token) })
	}
	for name, stages := range map[string]func(a *artifact, p *recipes.Play, token string) error{
		"after a local stage": func(a *artifact, p *recipes.Play, token string) error {
			a.locally(p, "build", a.compile(""))
			return send(a, p, token)
		},
		"before a local stage": func(a *artifact, p *recipes.Play, token string) error {
			err := send(a, p, token)
			a.locally(p, "build", a.compile(""))
			a.locally(p, "announce", a.run("true"))
			return err
		},
		"by a script that reads the file": func(a *artifact, p *recipes.Play, token string) error {
			err := a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/sent", Body: "token: " + token + "\n"}) })
			a.locally(p, "build", a.compile(""))
			a.locally(p, "copy", a.run("cmp token out/sent && cp token out/token"))
			return err
		},
		"in After": func(a *artifact, p *recipes.Play, token string) error {
			a.locally(p, "build", a.compile(""))
			return a.onWeb(p, func(h *recipes.Host) {
				h.After(h.Task(a.run("true")), func(h *recipes.Host, _ recipes.Result) error {
					a.sendToken(h, token)
					return nil
				})
			})
		},
		"before a result": func(a *artifact, p *recipes.Play, token string) error {
			err := send(a, p, token)
			var asked recipes.Step
			p.Stage("ask", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
				asked = h.Task(a.run("echo yes"))
				return nil
			}))
			if _, known := p.Result(asked); known {
				a.locally(p, "build", a.compile(""))
				a.locally(p, "announce", a.run("true"))
			}
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error { return stages(a, p, a.draw(a.dir+"/token")) })
			result, err := a.client.Apply(t.Context(), a)
			if err != nil || len(result.Warnings) != 1 {
				t.Errorf("warnings: %q; error: %v", result.Warnings, err)
			}
			a.expectWarning(result, "has put back the content that the hosts get")
			a.expectFile("token", a.read("out/token"))
		})
	}
}

func TestFileThatBuildMakesFromANewOneKeepsItsNewContent(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		a.write("manifest", "has "+a.read("dist/app"))
		return a.onWeb(p, func(h *recipes.Host) { h.Do(a.run("cp manifest out/app")) })
	})
	a.write("dist/app", "old")
	a.expectShipped(a.client.Apply(t.Context(), a))
}

func TestTokenThatWorksOnceIsNotPutBack(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	for _, isSent := range []bool{false, true} {
		valid := rand.Text()
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			if a.read("token") != valid {
				return errors.New("the token has been used")
			}
			valid = rand.Text()
			a.write("token", valid)
			a.locally(p, "build", a.compile(""))
			return a.onWeb(p, func(h *recipes.Host) { a.sendToken(h, map[bool]string{true: valid}[isSent]) })
		})
		a.write("token", valid)
		_, err := a.client.Apply(t.Context(), a)
		if err != nil && !isSent {
			t.Error(err)
		}
		a.expectFile("token", valid)
	}
}

func TestSavedValueWhoseHashIsSentGetsACopy(t *testing.T) {
	copies := t.TempDir()
	t.Setenv("TMPDIR", copies)
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		hash := fmt.Sprintf("%x", sha256.Sum256([]byte(a.draw(a.dir+"/password"))))
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(h.Task(a.run("true")), func(h *recipes.Host, _ recipes.Result) error {
				a.sendToken(h, hash)
				return nil
			})
		})
	})
	result, _ := a.client.Apply(t.Context(), a)
	a.expectWarning(result, "password, so hosts may have other values than that file")
	saved := recipes.Must(filepath.Glob(copies + "/hrun-original-*/1"))
	if len(saved) != 1 {
		t.Fatalf("the copies are %q", saved)
	}
	password := strings.Fields(string(recipes.Must(os.ReadFile(saved[0]))))[1]
	a.expectFile("out/token", fmt.Sprintf("token: %x\n", sha256.Sum256([]byte(password))))
}

func TestSavedValueOutOfSightGetsAWarning(t *testing.T) {
	t.Parallel()
	elsewhere := t.TempDir()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		token := a.draw(elsewhere + "/token")
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) { a.sendToken(h, token) })
	})
	result, _ := a.client.Apply(t.Context(), a)
	a.expectWarning(result, "hosts may have other values than that file")
}

// resultList keeps the output of its first stage.
type resultList struct {
	*artifact
	resets bool
	rows   []string
}

func (r *resultList) Build(p *recipes.Play) error {
	if r.resets {
		r.rows = nil
	}
	var asked recipes.Step
	err := r.onWeb(p, func(h *recipes.Host) { asked = h.Task(r.run("echo 7")) })
	result, known := p.Result(asked)
	if !known {
		return err
	}
	r.rows = append(r.rows, result.Stdout)
	r.locally(p, "build", r.compile(""))
	return errors.Join(err, r.ship(p))
}

func TestFieldThatGrowsAfterAResultGetsAWarning(t *testing.T) {
	t.Parallel()
	for _, resets := range []bool{false, true} {
		r := &resultList{artifact: newArtifact(t, nil), resets: resets}
		r.write("dist/app", "old")
		result, err := r.client.Apply(t.Context(), r)
		r.expectShipped(result, err)
		warns := strings.Contains(strings.Join(result.Warnings, ""), "adds to the recipe's field rows")
		if warns == resets || resets && len(r.rows) != 1 {
			t.Errorf("resets: %v; rows: %q; warnings: %q", resets, r.rows, result.Warnings)
		}
	}
}
