package facts

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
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
