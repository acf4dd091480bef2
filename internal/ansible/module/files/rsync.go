package files

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// runSynchronize runs rsync with the options that Ansible gives it. A dry run is the probe.
func runSynchronize(c *module.Call) (module.Result, error) {
	c.Require("src", "dest")
	s := &synchronization{rsyncCommand: rsyncCommandOf(c), c: c, pull: c.Choice("mode", "push", "pull") == "pull"}
	src, dest := pathArg(c, "src").Name, pathArg(c, "dest").Name
	if src == "" || dest == "" {
		c.Invalid("src and dest must not be empty")
	}
	program, err := textVar(c, "ansible_rsync_path")
	if err := cmp.Or(c.Err(), err); err != nil {
		return nil, err
	}
	router, routed := c.Host.(module.Router)
	if !routed {
		return runMirror(c)
	}
	s.router, s.program = router, cmp.Or(program, "rsync")
	if err := s.locate(src, dest); err != nil {
		return nil, err
	}
	for _, dir := range s.linkDest {
		if strings.HasPrefix(path.Dir(s.dest), dir) {
			return failed(failf("link_dest %s contains dest, so hard links would recurse", dir))
		}
	}
	switch lacks, err := s.lacksRsync(); {
	case err != nil:
		return nil, err
	case lacks:
		return runMirror(c)
	}
	return s.run()
}

// dryRunFailed ends the output of a dry run whose failure is left for the real one to repeat.
const dryRunFailed = "the dry run has failed\n"

// createsDest matches rsync's note that it makes dest, for which it may list no item.
var createsDest = lazyregexp.New(`(?m)^created (\d+ )?director`)

func (s *synchronization) run() (module.Result, error) {
	source := s.localSource()
	byContent := source != nil && s.c.Portable && s.predictable() && !s.goesByTimes()
	var compare []string
	if byContent {
		compare = []string{"--checksum"}
	}
	t := transfer{Dest: s.dest, Script: s.script("", compare...), Pair: s.paired}
	var foreseen string
	if s.predictable() {
		// Sizes and times tell a saved plan whether the files are still the same, unless it has their content.
		script := login.UnderPython(login.Complete(s.script("%l %M ", append(compare, "--dry-run")...)))
		if s.c.Direct { // rsync copies what it can before it fails
			script = sh.Subshell(script) + " || " + sh.Cmd("printf", "%s", dryRunFailed)
		}
		o, err := s.do(dryRun{reading{Name: "compare " + s.dest, Script: script, Of: s.reads()}, s.paired})
		if err != nil {
			return s.failure(o), err
		}
		foreseen, t.Items, t.Digest = parseDryRun(o.After)
		if byContent {
			foreseen, t.Items, _ = parseDryRun(withoutTimes(o.After))
			t.Digest, err = source.digest(t.Items, t.Digest)
			if err != nil {
				return nil, err
			}
		}
		if len(t.Items) == 0 && !strings.HasSuffix(o.After, dryRunFailed) && !createsDest().MatchString(foreseen) {
			return s.result(foreseen), nil
		}
	}
	t.Refilters = s.refilters(t.Items)
	if source != nil {
		if err := source.admit(itemNames(t.Items)); err != nil {
			return nil, err
		}
	}
	if s.pull && !s.delegated {
		defer s.c.ControlNode.Writing()()
	}
	altered := append(s.alters(t), unlisted.All()...)
	elsewhere := s.route == overHrun && s.pull || s.route == overSSH && !s.pull
	if !elsewhere {
		t.Alters = altered
	}
	o, err := s.do(t)
	switch {
	case err != nil:
		return s.failure(o), err
	case o.Planned:
		if elsewhere {
			s.router.Expose(s.pull, altered)
		}
		if !s.predictable() {
			return module.Result{"cmd": s.String()}, nil
		}
		return s.result(foreseen), nil
	}
	result := s.result(o.Stdout)
	if len(t.Items) > 0 { // a worker that was lost may have done it all
		result["changed"] = true
		done := o.Stdout
		if byContent {
			done = withoutTimes(done)
		}
		if more := beyond(t.Items, done); len(more) > 0 {
			s.c.Warn("rsync has done more than its dry run has listed: " + strings.Join(more, ", "))
		}
	}
	return result, nil
}

// unlisted stands for what rsync does beyond its dry run, which is not exact.
const unlisted effect.Kind = "rsync"

// itemName returns the path in an item of rsync's output.
func itemName(item string) string {
	_, name, _ := strings.Cut(item, " ")
	name, _, _ = strings.Cut(strings.TrimLeft(name, " "), " -> ")
	return name
}

// refilters reports whether the transfer deletes by the rules of a file that it changes. A dry run obeys
// the old rules.
func (s *synchronization) refilters(items []string) bool {
	options := slices.Concat(s.options, s.extra)
	if !slices.ContainsFunc(options, func(option string) bool { return strings.HasPrefix(option, "--del") && option != "--delay-updates" }) {
		return false
	}
	return slices.ContainsFunc(items, func(item string) bool {
		name := path.Base(itemName(item))
		merges := func(option string) bool { return mergeRule().MatchString(option) && strings.HasSuffix(option, name) }
		return name == filterFile || name == ".cvsignore" || slices.ContainsFunc(s.extra, merges)
	})
}

// mergeRule matches a filter rule that names a file with the rules of each directory.
var mergeRule = lazyregexp.New(`^(--filter=|-f)?(:|dir-merge)`)

// beyond returns the items of rsync's output whose paths are not among the foreseen ones. It leaves out
// the attributes of directories, which follow from the rest.
func beyond(foreseen []string, output string) (more []string) {
	const shown = 100
	listed := map[string]bool{}
	for _, item := range foreseen {
		listed[itemName(item)] = true
	}
	_, done, _ := parseDryRun(output)
	for _, item := range done {
		if !listed[itemName(item)] && !strings.HasPrefix(item, ".d") {
			more = append(more, strings.Join(strings.Fields(item), " "))
		}
	}
	if n := len(more); n > shown {
		more = append(more[:shown], fmt.Sprintf("and %d more", n-shown))
	}
	return more
}

// parseDryRun returns the output as a real run would print it, the items in that, and their digest.
func parseDryRun(got string) (output string, items []string, digest string) {
	var text strings.Builder
	sum := sha256.New()
	for line := range strings.Lines(got) {
		_, item, ok := strings.Cut(line, changeMark)
		if !ok {
			text.WriteString(strings.Replace(line, " (DRY RUN)", "", 1))
			continue
		}
		text.WriteString(changeMark + item)
		items = append(items, strings.TrimSuffix(item, "\n"))
		_, _ = sum.Write([]byte(line))
	}
	return text.String(), items, fmt.Sprintf("%x", sum.Sum(nil))
}

func (s *synchronization) result(output string) module.Result {
	changed := strings.Contains(output, changeMark)
	if len(s.linkDest) > 0 { // rsync then lists the unchanged files too, and Ansible goes by those
		changed = !strings.Contains(output, changeMark+".")
	}
	text := strings.ReplaceAll(output, changeMark, "")
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
	result := module.Result{"changed": changed, "rc": 0, "cmd": s.String(), "msg": text, "stdout_lines": lines}
	if s.c.Diff {
		result["diff"] = map[string]any{"prepared": text}
	}
	return result
}

// failure returns the result of a run that has failed, or nil if there was none.
func (s *synchronization) failure(o module.Outcome) module.Result {
	if o.Status <= 0 {
		return nil
	}
	return module.Result{"changed": false, "rc": o.Status, "cmd": s.String(), "msg": o.Stderr}
}

// reads returns what the dry run depends on, on the machine of its task.
func (s *synchronization) reads() (trees []effect.Resource) {
	names := map[rsyncRoute][]string{withinHost: {s.onHost, s.atOrigin}, overHrun: {s.onHost}, overSSH: {s.atOrigin}}[s.route]
	for _, name := range names {
		if at := strings.IndexAny(name, "*?["); at >= 0 {
			name = path.Dir(name[:at])
		}
		trees = append(trees, effect.Tree.Of(name)...)
	}
	if s.route == overSSH { // the other end is not known to the forecast
		trees = append(trees, effect.Resource{Kind: effect.Anything})
	}
	return trees
}

// alters returns what a transfer changes. Without items, that may be all of dest.
func (s *synchronization) alters(t transfer) []effect.Resource {
	dest := s.onHost
	if s.pull {
		dest = s.atOrigin
	}
	var tops []string
	for _, item := range t.Items {
		top, _, _ := strings.Cut(itemName(item), "/")
		tops = append(tops, path.Join(dest, top))
	}
	slices.Sort(tops)
	// One item may be dest itself, and rsync escapes unusual names.
	tops = slices.Compact(tops)
	if len(t.Items) < 2 || t.Refilters || !path.IsAbs(dest) || strings.ContainsAny(strings.Join(tops, ""), `\$`) {
		return login.Resources(effect.Tree, dest)
	}
	return effect.Tree.Of(tops...)
}

// installed is a reading that prints something if a program is there.
type installed struct{ reading }

func (installed) Effects(got string) effect.Effects {
	if got != "" {
		return effect.Effects{}
	}
	return effect.With(effect.Effects{}, effect.Preempted)
}

// dryRun is the reading that lists what rsync would do.
type dryRun struct {
	reading
	pair bool
}

func (d dryRun) Paired() bool { return d.pair }
func (dryRun) Outbound() bool { return true }

// transfer is the task that runs rsync.
type transfer struct {
	Dest   string
	Script sh.Script
	Pair   bool
	Items  []string // that the dry run has listed, if there was one
	Digest string   // of those

	Refilters bool              `definition:"-"` // see [synchronization.refilters]
	Alters    []effect.Resource `definition:"-"`
}

func (t transfer) String() string                { return "synchronize " + t.Dest }
func (t transfer) Paired() bool                  { return t.Pair }
func (transfer) Probe() sh.Script                { return ":" }
func (transfer) Sample() (before, after string)  { return "", "" }
func (t transfer) Effects(string) effect.Effects { return effect.Effects{Alters: t.Alters} }

// Guarded is true, because rsync does only what is left to do.
func (transfer) Guarded() bool { return true }

func (t transfer) Plan(string) (tasks.Change, error) {
	step := tasks.Step{Op: tasks.Run, Field: "rsync", Was: "due", Want: "done", Do: login.UnderPython(login.Complete(t.Script))}
	step.Summary = tasks.Summary{Planned: "would run rsync", Done: "ran rsync", Complete: true}
	if len(t.Items) > 0 {
		step = listed(step, t.Items)
	}
	if t.Refilters {
		step.Want += "(and the deletions that follow from the new filter rules)\n"
		step.Summary.Planned += ", and may delete others: the filter rules change"
	}
	return tasks.Change{Always: true, Steps: []tasks.Step{step}}, nil
}

// Performed replaces the items of the dry run with those that rsync has printed.
func (t transfer) Performed(planned tasks.Step, output string) tasks.Step {
	_, items, _ := parseDryRun(output)
	switch {
	case len(t.Items) == 0: // with some options, its output does not list the changes
		return planned
	case len(items) == 0:
		planned.Want, planned.Summary.Done = "", "ran rsync, which had nothing left to change"
		return planned
	}
	return listed(planned, items)
}

// listed returns a step that shows items of rsync's output.
func listed(step tasks.Step, items []string) tasks.Step {
	step.Op, step.Field, step.Was, step.Want = tasks.Update, "changes", "", strings.Join(items, "\n")+"\n"
	what := fmt.Sprintf("%d of its entries", len(items))
	step.Summary = tasks.Summary{Planned: "would change " + what, Done: "changed " + what}
	return step
}
