package planinput

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/secret"
)

// Guard holds the run of a saved plan to the inputs that the plan was made from. Each input that the run
// reads must be pinned and unchanged, or the run's own work, or unable to reach a change. Any other one is
// a surprise. It is safe for concurrent use.
type Guard struct {
	Snapshot *Snapshot
	Moved    *Relocation

	// Surprised returns nil to let the run go on, or else the error that ends it for the host.
	Surprised func(Surprise) error

	Warn func(text string) // may be nil

	// See [Guard.Compared].
	changed  map[string]string
	deferred Inputs
	flows    map[int][]Flow
	matched  map[string]string // sums, by path
	secrets  []string          // see [Inputs.SecretEnv]
	tokens   []string          // see [Inputs.JobTokens]
	extent   Extent

	mayHaveBuilt atomic.Bool // see [LocalWork.Opaque]
	accounted    sync.Map    // paths that work with known inputs has written since
	editedBefore sync.Map    // see [Guard.beforeEdit]
	surveyed     sync.Map    // directories that have been compared for a [Program]

	asking  sync.Once
	tracked map[string]bool // see [tracked]
	ignored map[string]bool // see [ignored]

	writes writes
	sums   sync.Map // of type summed, by path

	listing  sync.Once
	children map[string][]string // the names in each directory of the snapshot

	mu        sync.Mutex // also held while Surprised decides
	accepted  map[Difference]bool
	tolerated map[Difference]bool // they cannot reach a change, by the text that is known so far
	evaluated map[string]bool     // by path
	unscanned []text              // of those, the ones that the flows have not been given
	warned    map[string]bool     // by path
	refusals  map[string]error    // by host; that of "" holds for all
}

// Difference is an input that is not as the plan has it.
type Difference struct {
	Input string // as in "file templates/app.j2"
	How   string // as in "has changed"

	lookedUp bool // it is a file that a lookup reads
}

// Reader says who reads an input.
type Reader struct {
	Host, Stage string // the host is empty for the play itself
	Source      int    // see [Inputs.AddFlow]
	Ahead       bool   // it only guesses what the run will read, so nobody is asked
	Lookup      bool   // it is a lookup plugin
}

// Surprise is a difference that a host has come to.
type Surprise struct {
	Difference
	Host, Stage string
}

// ErrUndecided is what a reader that looks ahead gets in place of a surprise.
var ErrUndecided = errors.New("an input differs from the plan")

// Flow tells which inputs of a source can reach a change.
type Flow interface {
	// Idle reports whether an input cannot. Of files, it is asked only about those that lookups read.
	Idle(input string) bool

	// Add takes account of a file that the run evaluates: a template, or else YAML.
	Add(path string, isTemplate bool)
}

// text is a file that the run evaluates.
type text struct {
	path       string
	isTemplate bool
}

// The starts of the names of inputs; see also [Variable].
const (
	File = "file "
	Env  = "environment variable "
)

// Groups is the name of the input that has the members of all groups.
const Groups = "the membership of groups"

// OfOthers ends the name of a variable's input for the hosts that the run does not select.
const OfOthers = " of other hosts"

// How an input differs.
const (
	changed  = "has changed"
	added    = "is new"
	removed  = "no longer exists"
	Unpinned = "is not pinned by the plan"
)

// Compared tells the guard about the inputs of the check that precedes the run, which match the plan's.
// Changed has the deferred ones that do not, each with how it differs.
func (g *Guard) Compared(in *Inputs, changed map[string]string) {
	g.changed = changed
	g.deferred = *in.Deferred()
	g.flows = in.Flows
	g.tokens = in.JobTokens
	g.extent = in.Extent
	g.matched = in.added
	g.secrets = slices.Compact(slices.Sorted(slices.Values(in.SecretEnv)))
}

// AdmitExpected admits [Inputs.SecretEnv] and [Extent.Expected], so that a run which has no consent to them
// stops before its first change. The guard may be nil.
func (g *Guard) AdmitExpected() error {
	if g == nil {
		return nil
	}
	for _, name := range g.secrets {
		text, set := os.LookupEnv(name)
		err := g.Env(Reader{}, name, text, set)
		if err != nil {
			return err
		}
	}
	named := g.extent.Expected
	named.Programs = nil
	if err := g.Local(Reader{}, named); err != nil {
		return err
	}
	return g.admitPrograms(Reader{}, g.extent.Expected.Programs, true)
}

// Deferred admits one of [Inputs.Deferred].
func (g *Guard) Deferred(by Reader, input string) error {
	return g.admit(by, Difference{Input: input, How: g.changed[input]})
}

// Env admits the value of an environment variable.
func (g *Guard) Env(by Reader, name, text string, set bool) error {
	sum, wasSet := g.Snapshot.Env[name]
	d := Difference{Input: Env + name}
	switch {
	case !wasSet && !set, wasSet && sum == "":
	case secret.IsCoreName(name) && !g.Snapshot.Private:
	case wasSet && text != "" && slices.Contains(g.tokens, name):
	case !set:
		d.How = removed
	case !wasSet && g.Snapshot.AllEnv:
		d.How = added
	case !wasSet:
		d.How = Unpinned
	case sumOfText(g.PlannedEnv(name, text)) != sum:
		d.How = changed
	}
	return g.admit(by, d)
}

// PlannedEnv returns the value that an environment variable had for the plan, if that differs only by
// the place of the checkout, and otherwise the text. The guard may be nil.
func (g *Guard) PlannedEnv(name, text string) string {
	if g == nil {
		return text
	}
	for _, was := range g.Moved.Texts(text) {
		if sumOfText(was) == g.Snapshot.Env[name] {
			return was
		}
	}
	return text
}

// Evaluate admits a template or a YAML file. It may be the first to use an input that has differed
// without harm so far.
func (g *Guard) Evaluate(by Reader, path string, isTemplate bool) error {
	if err := g.File(by, path, Content); err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.evaluated[path] {
		set(&g.evaluated, path, true)
		g.unscanned = append(g.unscanned, text{path, isTemplate})
	}
	byName := func(a, b Difference) int { return strings.Compare(a.Input, b.Input) }
	for _, d := range slices.SortedFunc(maps.Keys(g.tolerated), byName) {
		if err := g.decide(by, d); err != nil {
			return err
		}
	}
	return nil
}

// admit returns nil if the run may use an input. It may if there is no How.
func (g *Guard) admit(by Reader, d Difference) error {
	if d.How == "" {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.decide(by, d)
}

func (g *Guard) decide(by Reader, d Difference) error {
	named := Difference{Input: d.Input}
	switch {
	case g.accepted[named]:
		return nil
	case g.isIdle(by.Source, d):
		set(&g.tolerated, d, true)
		return nil
	case by.Ahead:
		return ErrUndecided
	case g.refusal(by.Host) != nil:
		return g.refusal(by.Host)
	}
	if err := g.Surprised(Surprise{d, by.Host, by.Stage}); err != nil {
		set(&g.refusals, by.Host, err)
		return err
	}
	set(&g.accepted, named, true)
	return nil
}

func (g *Guard) isIdle(source int, d Difference) bool {
	if strings.HasPrefix(d.Input, File) && !d.lookedUp {
		return false
	}
	for _, flows := range g.flows {
		for _, flow := range flows {
			for _, t := range g.unscanned {
				flow.Add(t.path, t.isTemplate)
			}
		}
	}
	g.unscanned = nil
	flows := g.flows[source]
	return flows != nil && !slices.ContainsFunc(flows, func(flow Flow) bool { return !flow.Idle(d.Input) })
}

// Refusal returns the error of the surprise that has ended the run for a host, or nil. A playbook can
// ignore the error of a read, so callers ask before they go on. The guard may be nil.
func (g *Guard) Refusal(host string) error {
	if g == nil {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.refusal(host)
}

func (g *Guard) refusal(host string) error { return cmp.Or(g.refusals[host], g.refusals[""]) }

// Refusals returns those of all hosts. The guard may be nil.
func (g *Guard) Refusals() (all []error) {
	if g == nil {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, host := range slices.Sorted(maps.Keys(g.refusals)) {
		all = append(all, g.refusals[host])
	}
	return all
}

// set stores a value in a map that may be nil.
func set[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}
