package facts

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// build builds the play of one host that plays the role.
func build(t *testing.T, known recipes.Facts, role func(h *recipes.Host)) (*recipes.Play, error) {
	t.Helper()
	inv, err := inventory.New(inventory.Host{Name: "a"})
	if err != nil {
		t.Fatal(err)
	}
	return recipes.BuildKnowing(known, inv, nil, stage(role))
}

type stage func(h *recipes.Host)

func (s stage) Build(p *recipes.Play) error {
	p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { s(h); return nil }))
	return nil
}

func TestInvalidFactFailsTheHost(t *testing.T) {
	known := recipes.Facts{}
	known.Add("a", "architecture", "x86_64\nand more\n")
	p, err := build(t, known, func(h *recipes.Host) {
		if _, known := Architecture().Of(h); known {
			t.Error("what does not parse is known")
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	needs := &recipes.NeedsError{Needs: p.Needs()}
	if want := `architecture of a (the probe printed "x86_64\nand more\n", which is not one line)`; !strings.HasSuffix(needs.Error(), want) {
		t.Errorf("%v, want %s", needs, want)
	}
}

func TestSecretFactsAreConcealed(t *testing.T) {
	key := Fact[sh.Secret]{Name: "key", Probe: "cat /key", Parse: func(printed string) (sh.Secret, error) {
		word, _, ok := strings.Cut(printed, " ")
		if !ok {
			return sh.Secret{}, errors.New("no key")
		}
		return sh.NewSecret(word), nil
	}}
	known := recipes.Facts{}
	known.Add("a", "key", "hunter22 of a\n")
	p, err := build(t, known, func(h *recipes.Host) { key.Of(h) })
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, s := range p.Concealed() {
		got = append(got, s.Reveal())
	}
	if strings.Join(got, "|") != "hunter22|hunter22 of a\n" {
		t.Errorf("%q", got)
	}
}

func TestRefusedSecretIsNotQuoted(t *testing.T) {
	key := Fact[sh.Secret]{Name: "key", Probe: "cat /key", Parse: func(printed string) (sh.Secret, error) {
		return sh.Secret{}, errors.New("no key: " + printed)
	}}
	known := recipes.Facts{}
	known.Add("a", "key", "hunter22\n")
	p, err := build(t, known, func(h *recipes.Host) { key.Of(h) })
	if err != nil || len(p.Needs()) != 1 {
		t.Fatal(err, p)
	}
	if refused := p.Needs()[0].Refused; refused == nil || strings.Contains(refused.Error(), "hunter22") {
		t.Error(refused)
	}
}

type declaredSecret struct{ Text string }

func (d declaredSecret) Secrets() []sh.Secret { return []sh.Secret{sh.NewSecret(d.Text)} }

func TestSecretsWithinAFactAreConcealed(t *testing.T) {
	type account struct {
		User     string
		Password sh.Secret
	}
	type private struct {
		raw      string
		password sh.Secret
	}
	password := sh.NewSecret("hunter22")
	for name, c := range map[string]struct {
		value any
		want  string
	}{
		"a field":             {account{"app", password}, "hunter22"},
		"a pointer":           {&password, "hunter22"},
		"a list in a map":     {map[string][]*account{"db": {nil, {Password: password}}}, "hunter22"},
		"an unexported field": {private{"hunter22", password}, "hunter22"},
		"declared":            {declaredSecret{"hunter22"}, "hunter22"},
		"declared within":     {struct{ All []declaredSecret }{[]declaredSecret{{"hunter22"}}}, "hunter22"},
		"like a plain field":  {account{"admin", sh.NewSecret("admin")}, "admin"},
		"empty":               {account{}, ""},
		"a nil pointer":       {(*declaredSecret)(nil), ""},
		"nil":                 {nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			fact := Fact[any]{Name: "db", Probe: "cat /db", Parse: func(string) (any, error) { return c.value, nil }}
			known := recipes.Facts{}
			known.Add("a", "db", "anything")
			p, err := build(t, known, func(h *recipes.Host) {
				fact.Of(h)
				Use(h, fact, h.Host, "use", func(any) (tasks.Task, error) { return nil, nil })
			})
			if err != nil {
				t.Fatal(err)
			}
			used, err := p.Stages[0].Hosts[0].Work[0].Task.(recipes.Deferred).Make([]recipes.Answer{{}})
			if err != nil {
				t.Fatal(err)
			}
			for how, secrets := range map[string][]sh.Secret{"Of": p.Concealed(), "Use": used.Secrets} {
				got := ""
				for _, s := range secrets {
					got += s.Reveal()
				}
				if got != c.want {
					t.Errorf("%s conceals %q, want %q", how, got, c.want)
				}
			}
		})
	}
}
