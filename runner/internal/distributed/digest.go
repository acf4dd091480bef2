package distributed

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Digest identifies the selected work of a play: its stages, hosts, steps and needs. It does
// not depend on where the inventory is stored, or on how hrun logs in. It covers data and
// not code, so of a deferred task or of work that depends on a result it has only the outline.
//
// It covers secrets too, so it must be kept like one. It changes between releases.
func Digest(play *recipes.Play, selected func(string) bool) (string, error) {
	return digestOf(newWalk(play, selected))
}

// DigestWithGuesses is like [Digest], but also covers what functions of After add for a success without output.
func DigestWithGuesses(play *recipes.Play, selected func(string) bool) (string, error) {
	w := newWalk(play, selected)
	w.guesses = true
	return digestOf(w)
}

func digestOf(w *walk) (string, error) {
	sum, d, local := sha256.New(), newDescriber(), localPaths(w.play.Inventory)
	flush := func() {
		_, _ = sum.Write(d.out) // never fails
		d.out = d.out[:0]
	}
	namesakes := map[string]int{}
	w.stage = func(s *recipes.Stage, late *program.Step) {
		d.describe(s).describe(late)
		if namesakes[s.Name] > 0 { // earlier releases mix up such stages in their journals, so no worker may continue one of those
			d.numbers(namesakes[s.Name])
		}
		namesakes[s.Name]++
		w.inventory = w.inventory || late != nil // which has the order of the hosts
	}
	w.contact = func(c contact) error {
		flush()
		to := &c.host.Connection
		d.numbers(int(c.purpose), to.Port).texts(c.host.Name, c.queue, string(to.Kind), to.Address, to.Become.User).flag(to.Become.Enabled)
		return nil
	}
	w.part = func(segment int, rolling bool, p *program.Part) {
		d.numbers(segment, len(p.Before), len(p.Work), len(p.After), len(p.Gate), len(p.End)).flag(rolling).describe(p)
	}
	describeOn := func(on *inventory.Host, work any) {
		if on.Connection.Kind == inventory.Local {
			d.reword = local
		}
		d.describe(work).reword = nil
	}
	w.step = func(s *program.Step, on *inventory.Host) {
		describeOn(on, s)
		if b := s.Block; b != nil {
			d.numbers(len(b.Body), len(b.Rescue), len(b.Always))
		}
	}
	w.sharing = func(stage string, f *program.Flow) error {
		digest, err := f.Sharing.Digest()
		if err != nil {
			return fmt.Errorf("stage %s: %w", stage, err)
		}
		d.texts(digest)
		return nil
	}
	if err := w.run(); err != nil {
		return "", err
	}
	for _, n := range w.needs() {
		describeOn(&n.Host, &n)
		flush()
	}
	flush()
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// SumOfStep identifies the work of a step on a host, without its position. Like [Digest], it is the same on all
// workers. The inventory may be nil.
func SumOfStep(s *program.Step, on inventory.Host, inv *inventory.Inventory) string {
	d := newDescriber()
	if on.Connection.Kind == inventory.Local {
		d.reword = localPaths(inv)
	}
	sum := sha256.Sum256(d.texts(s.Title, on.Name, s.User).describe(s.Task).out)
	return hex.EncodeToString(sum[:16])
}

// Manifests returns those of the play's playbooks, by their digests; see [program.Sharing].
func Manifests(play *recipes.Play) (map[string][]byte, error) {
	all := map[string][]byte{}
	for _, s := range play.Stages {
		late := lateStep(s)
		if late == nil || late.Flow.Sharing == nil {
			continue
		}
		sharing := late.Flow.Sharing
		digest, err := sharing.Digest()
		if err == nil && all[digest] == nil {
			all[digest], err = sharing.Manifest()
		}
		if err != nil {
			return nil, fmt.Errorf("stage %s: %w", s.Name, err)
		}
	}
	return all, nil
}

// Differences names the files of a worker's playbooks that are not the client's, as far as its
// manifests tell.
func Differences(play *recipes.Play, manifests map[string][]byte) []string {
	unmatched := maps.Clone(manifests)
	var suspect program.Comparer
	for _, s := range play.Stages {
		if late := lateStep(s); late != nil && late.Flow.Sharing != nil {
			digest, _ := late.Flow.Sharing.Digest() // Digest has reported an error
			delete(unmatched, digest)
			if _, same := manifests[digest]; !same {
				suspect, _ = late.Flow.Sharing.(program.Comparer)
			}
		}
	}
	if suspect == nil || len(unmatched) != 1 { // or it is not known which manifest to compare
		return nil
	}
	return suspect.Differences(slices.Collect(maps.Values(unmatched))[0])
}

// localPaths rewords the paths that differ between control nodes. They occur in the work of
// hosts with a local connection, such as recording a key in known_hosts.
func localPaths(inv *inventory.Inventory) *strings.Replacer {
	var pairs []string
	if inv != nil && inv.Dir() != "" {
		if dir, err := filepath.Abs(inv.Dir()); err == nil {
			pairs = append(pairs, dir+"/", "\x00inventory/")
		}
	}
	if home, err := os.UserHomeDir(); err == nil { // not all of it: a recipe may well name /root
		pairs = append(pairs, filepath.Join(home, ".ssh")+"/", "\x00ssh/")
	}
	return strings.NewReplacer(pairs...)
}
