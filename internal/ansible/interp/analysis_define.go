package interp

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// broadcast is a change to the hosts of a play. It is applied to each when its variables are read.
type broadcast struct {
	hosts  map[string]bool // nil means all of the inventory
	except string
	setter *vars.Setter
	change varChange
}

func (s *Analysis) broadcast(except string, setter *vars.Setter, e varChange) {
	s.Announce(e)
	s.log = append(s.log, broadcast{s.member, except, setter, e})
}

func (s *Analysis) catchUp(host string) {
	news := s.log[s.applied[host]:]
	if len(news) == 0 {
		return
	}
	s.applied[host] = len(s.log)
	state := s.run.vars.State(host)
	for _, b := range news {
		if (b.hosts == nil || b.hosts[host]) && b.except != host {
			state = b.change(state.By(b.setter))
		}
	}
	s.run.vars.Publish(host, state)
}

// apply changes the variables of one host.
func (s *Analysis) apply(host string, setter *vars.Setter, e varChange) {
	s.Announce(e)
	s.run.vars.Publish(host, e(s.run.vars.State(host).By(setter)))
}

func anyName(rank vars.Rank, cause string) varChange {
	return func(st vars.State) vars.State { return st.WithAnyName(rank, cause) }
}

// mayDefine accounts for a task that may define any variable on the hosts that get to it.
func (s *Analysis) mayDefine(t *project.Task, at guardedScope, rank vars.Rank, cause string) {
	except := ""
	if at.others {
		except = s.w.host
	}
	s.broadcast(except, &vars.Setter{Level: t.Module, Place: t.Place}, anyName(rank, cause))
}

// register makes names unknown. A task registers its result even if it is skipped.
func (s *Analysis) register(names []string, cause string, place value.Place, at guardedScope) {
	unknown := func(st vars.State) vars.State {
		for _, name := range names {
			st = st.WithSet(name, jinja.Unknown{Cause: cause})
		}
		return st
	}
	if !at.others || at.sc.keywords.RunOnce != nil { // it gets the result even if it is not there
		doubts, _ := s.judge(s.w, guardedScope{sc: at.sc, guards: at.settled()}, nil)
		s.apply(s.w.host, &vars.Setter{Level: "register", Place: place, Doubts: doubts}, unknown)
	}
	if len(s.hosts) > 1 {
		s.broadcast(s.w.host, &vars.Setter{Level: "register", Place: place}, unknown)
	}
}

func (r *Run) gathersFacts(t *project.Task) bool {
	m := r.modules[t.Module]
	return len(m.Facts) > 0 || m.Run == nil && strings.HasSuffix(t.Module, "_facts")
}

// definition is what a call may define.
type definition struct {
	host    string
	change  varChange
	doubt   *guard // may be nil
	written map[string]value.Entry
}

// collector keeps the definitions of an action instead of making them.
type collector struct {
	isolated
	all []definition
}

func (c *collector) set(_ *walker, host string, e varChange) {
	c.all = append(c.all, definition{host: host, change: e})
}

// define follows a task that sets variables or gathers facts.
func (s *Analysis) define(t *project.Task, at guardedScope) {
	general := s.call(s.w, t, at, at.anyItem(), s.assumed(at))
	k := keyword.Evaluator{View: general.view}
	setter := vars.Setter{Level: t.Module, Place: t.Place, Hidden: general.hasNoLog()}
	if t.Module == "set_fact" {
		setter.View = s.call(s.w, t, at, general.locals, s.assumed(at)).view
	}
	if t.Module == "set_fact" && t.Loop != nil {
		setter.Loop = &t.Loop.Items
		setter.Items = at.loop.names()
	}
	once := !s.w.free && k.Bool(at.sc.keywords.RunOnce, false)
	if k.Err != nil {
		at = at.with(doubtful("run_once is false", t.Place, causeOf(k.Err)))
	}
	delegated := k.Bool(at.sc.keywords.DelegateFacts, false) && at.sc.keywords.DelegateTo != nil
	actors := []string{s.w.host}
	if once {
		actors, at = s.leaders(t, at)
	} else if delegated {
		actors = s.hosts
	}
	firstActor := map[string]string{} // by the host that gets the variables
	for _, host := range actors {
		if host == s.w.host && at.others && !once {
			continue
		}
		for c, doubts := range s.calls(s.as(host), t, at) {
			if !once {
				doubts = s.onHost(host, t, doubts)
			}
			for _, d := range s.definitions(c, at, true) {
				o := setter
				o.Doubts = doubts
				o.Written = d.written
				if d.doubt != nil {
					o.Doubts = extend(doubts, vars.Doubt{Guard: &d.doubt.Guard, Cause: d.doubt.cause})
				}
				firstActor[d.host] = cmp.Or(firstActor[d.host], host)
				if !once && firstActor[d.host] != host && !isConstant(t, at) {
					o.Doubts = extend(o.Doubts, vars.Doubt{Guard: &vars.Guard{Text: host + " is the last to finish the task", Place: t.Place}, Cause: theOtherHosts})
				}
				if host != s.w.host && o.View != nil {
					o.View = s.call(s.as(host), t, at, general.locals, s.assumed(at)).view
				}
				if _, cacheable := d.written["cacheable"]; cacheable && len(doubts) > 0 { // a fact has no doubts of its own
					s.apply(d.host, &o, func(st vars.State) vars.State { return st.WithUnknownFacts(theFacts) })
				}
				switch {
				case !once || delegated:
					s.apply(d.host, &o, d.change)
				case s.w.Serial != nil: // each batch has its own
					s.apply(s.w.host, &o, d.change)
				default:
					s.share(t, o, d.change)
				}
			}
		}
	}
	if delegated && s.peers.several && (s.w.Serial != nil || s.w.free) {
		s.mayDefineLater(general, at, setter)
	}
	if once && s.w.Serial == nil || delegated { // what they have been told may be overridden now
		clear(s.toldOthers)
		clear(s.followed)
		return
	}
	if len(s.hosts) == 1 || s.toldOthers[t] {
		return
	}
	s.toldOthers[t] = true
	setter.View = nil
	setter.Loop = nil
	setter.Doubts = []vars.Doubt{{Guard: &vars.Guard{Text: "the task runs on that host", Place: t.Place}, Cause: theOtherHost}}
	for _, d := range s.definitions(general, at, false) {
		o := setter
		o.Written = d.written
		s.broadcast(s.w.host, &o, d.change)
	}
}

// definitions returns what a call may define. Unless it is exact, its variables are not
// evaluated, so that it stands for the call of any host.
func (s *Analysis) definitions(c *call, at guardedScope, exact bool) []definition {
	t := c.task
	found := &collector{}
	c.others = found
	k := keyword.Evaluator{View: c.view}
	if k.Bool(c.scope.keywords.DelegateFacts, false) {
		k.Text(c.scope.keywords.DelegateTo)
		if k.Err != nil {
			s.gap(t.Place, t.Module, k.Err)
			change := anyName(vars.AsSet, causeOf(k.Err))
			s.Announce(change)
			s.log = append(s.log, broadcast{setter: &vars.Setter{Level: t.Module, Place: t.Place}, change: change})
			return nil
		}
	}
	var err error
	switch m := s.run.modules[t.Module]; {
	case t.Module == "set_fact":
		var written map[string]value.Entry
		written, err = c.analyzeSetFact(exact)
		for i := range found.all {
			found.all[i].written = written
		}
		if isUnknown(err) {
			c.define(anyName(vars.AsSet, causeOf(err)))
		}
	case t.Module == "include_vars":
		err = s.includeVars(c, found, exact)
	case s.mayReturnAnyFact(t, at):
		cause := "the facts that " + t.Action + " returns"
		c.define(func(st vars.State) vars.State { return st.WithUnknownFacts(cause).WithAnyName(vars.AsFact, cause) })
	case len(m.Facts) == 0 || slices.Contains(m.Facts, "*"):
		c.define(func(st vars.State) vars.State { return st.WithUnknownFacts(theFacts) })
	default:
		facts := c.unknownFacts(m, jinja.Unknown{Cause: "the facts that " + t.Action + " returns"})
		c.define(func(st vars.State) vars.State { return st.WithFacts(facts) })
	}
	if err != nil && exact {
		s.gap(t.Place, t.Module, err)
		s.mayFail()
	}
	return found.all
}

// perform runs the call's action with some arguments.
func (c *call) perform(given *jinja.Dict) error {
	if c.isGoInclude(c.task) {
		return errors.New("only a run knows its tasks and its variables")
	}
	a := c.run.actions[c.task.Module]
	args, err := a.bind(a.Module, given)
	if err != nil {
		return err
	}
	result, err := a.run(c, args, given)
	if c.scope.keywords.NoLog != nil && c.hasNoLog() {
		fields, _ := jinja.FromGo(result).(*jinja.Dict)
		inferResult(c, fields, true, searchedParts(c))
	}
	return err
}

// knownArguments evaluates each argument separately, and leaves out those that fail.
func (c *call) knownArguments() (given *jinja.Dict, err error) {
	given = &jinja.Dict{}
	for _, args := range slices.Concat(c.defaults(&keyword.Evaluator{View: c.view}, c.run.modules[c.task.Module]), c.task.Args) {
		for _, part := range eachArgument(args) {
			k := keyword.Evaluator{View: c.view}
			k.MergeArguments(given, part, nil)
			err = cmp.Or(err, k.Err)
		}
	}
	return given, err
}

// eachArgument splits a mapping of arguments, and leaves a template of them whole.
func eachArgument(args value.Node) (parts []value.Node) {
	if args.Kind != value.Mapping {
		return []value.Node{args}
	}
	for i := range args.Pairs {
		part := args
		part.Pairs = args.Pairs[i : i+1]
		parts = append(parts, part)
	}
	return parts
}

// analyzeSetFact runs set_fact, where a value that fails does not affect the others. It returns
// the values as they are written.
func (c *call) analyzeSetFact(exact bool) (written map[string]value.Entry, err error) {
	given := &jinja.Dict{}
	written = map[string]value.Entry{}
	for _, args := range c.task.Args {
		for _, part := range eachArgument(args) {
			k := keyword.Evaluator{View: c.view}
			if part.Kind != value.Mapping {
				k.MergeArguments(given, part, nil)
				err = cmp.Or(err, k.Err)
				continue
			}
			e := part.Pairs[0]
			name := k.Text(&value.Node{Place: e.Place, Kind: value.Text, Text: e.Key})
			if k.Err != nil {
				err = cmp.Or(err, k.Err)
				continue
			}
			written[name] = e
			if exact || name == "cacheable" {
				k.MergeArguments(given, part, nil)
			} else {
				given.Set(name, jinja.Unknown{Cause: theOtherHost})
			}
			if unknown, ok := errors.AsType[jinja.Unknown](k.Err); ok && name != "cacheable" {
				given.Set(name, unknown)
			} else if k.Err != nil && name != "cacheable" {
				given.Set(name, jinja.Undefined{Reason: "set_fact fails: " + k.Err.Error()})
			}
		}
	}
	return written, cmp.Or(err, c.perform(given))
}

// includeVars reads the file of include_vars or, if that is not known, each one that it may be.
func (s *Analysis) includeVars(c *call, found *collector, exact bool) error {
	t := c.task
	given, err := c.knownArguments()
	if err == nil && (exact || !slices.ContainsFunc(t.Args, value.Node.HasTemplate)) {
		return readIncludedFile(c, found, given, nil)
	}
	if exact && !isUnknown(err) {
		return err
	}
	file := fileArgument(t)
	names := newNameMatcher(c, exact)
	files := names.files("vars", file)
	cause := cmp.Or(causeOf(err), theOtherHost)
	if len(files) == 0 || exact && names.mayBeElsewhere(file, err) {
		c.define(anyName(vars.AsIncluded, cause))
	}
	if len(files) == 0 {
		return err
	}
	given.Delete(project.FreeForm)
	for _, path := range files {
		given.Set("file", path)
		_ = readIncludedFile(c, found, given, doubtful("the file is "+filepath.Base(path), t.Place, cause)) // it may hold no variables
	}
	return nil
}

// readIncludedFile runs include_vars with known arguments. The doubt may be nil.
func readIncludedFile(c *call, found *collector, given *jinja.Dict, doubt *guard) error {
	before := len(found.all)
	err := c.perform(given)
	if isUnknown(err) { // a task writes the file, so what it has now is only a candidate
		doubt = doubtful("the file stays as it is", c.task.Place, causeOf(err))
		c.define(anyName(vars.AsIncluded, causeOf(err)))
		before = len(found.all)
		_ = afterWrites(c, localWrites{}).perform(given) // it need not exist yet
		err = nil
	}
	if behaviour, _ := given.Lookup("hash_behaviour"); behaviour == "merge" {
		for _, name := range c.defined {
			if _, _, failed := c.view.Var(name); isUnknown(failed) {
				doubt = doubtful("there is nothing to merge it with", c.task.Place, causeOf(failed))
			}
		}
	}
	if len(found.all) > before {
		found.all[before].doubt = doubt
	}
	return err
}

// varsFile reads an entry of vars_files or, if its name is not known, each file that it may be.
func (s *Analysis) varsFile(entry value.Node, at guardedScope) {
	w := s.w
	w.state = s.run.vars.State(w.host)
	ahead := w.ahead
	w.ahead = &lookahead{} // it shows what a file has now, even if a task writes it
	err := w.readVarsFile(at.sc, entry)
	w.ahead = ahead
	s.allowForRewrite(entry, at)
	if err == nil {
		s.Label(&w.files[len(w.files)-1], vars.Setter{Level: "vars_files"})
		return
	}
	files := newNameMatcher(s.call(w, &project.Task{}, at, nil, nil), true).files("vars", entry)
	if len(files) == 0 || !isUnknown(err) {
		s.gap(entry.Place, "this entry of vars_files", err)
		if isUnknown(err) {
			s.mayDefine(varsFileTask(entry), at, vars.AsIncluded, causeOf(err))
		}
		return
	}
	for _, path := range files {
		if read, failed := asVariables(s.run.vars.InspectYAML(path)); failed == nil {
			read.Pairs = slices.Clone(read.Pairs) // another entry may name the file for certain
			doubt := vars.Doubt{Guard: &vars.Guard{Text: "the file is " + filepath.Base(path), Place: entry.Place}, Cause: causeOf(err)}
			s.Label(&read, vars.Setter{Level: "vars_files", Doubts: []vars.Doubt{doubt}})
			w.files = extend(w.files, read)
		}
	}
}

// allowForRewrite accounts for the tasks so far that may have written the file of an entry of vars_files.
func (s *Analysis) allowForRewrite(entry value.Node, at guardedScope) {
	if cause := s.writerOf(entry, at); cause != "" {
		s.mayDefine(varsFileTask(entry), at, vars.AsIncluded, cause)
	}
}

func varsFileTask(entry value.Node) *project.Task {
	return &project.Task{Module: "vars_files", Keywords: project.Keywords{Place: entry.Place}}
}
