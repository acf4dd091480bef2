package runner

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/engine/buildreads"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Job is a set of recipes that have been built for an inventory. It lets a program look at
// the play before running it, and run it several times with the same secrets and the same
// answers to vars_prompt. A Job is not safe for concurrent use.
//
// The methods that run it take reporters, which get the events besides Options.Reporter.
type Job struct {
	request *request
	recipes []recipes.Recipe
	preview bool
	hosts   []string
	oldCAs  []string // that were unencrypted before the job

	play  *recipes.Play // as it was last built
	facts recipes.Facts // that it was built with

	// The stages of its last run or check. A later build may have their steps in another order, and so with other IDs.
	scheduled []*recipes.Stage

	cleanups *program.Cleanups // of its plays
	answers  program.Answers   // to their prompts
	values   sync.Map          // see [program.PerJob]
	book     planinput.Book    // of what they read, for a plan

	buildReads *buildreads.Finder // nil for a preview

	delegates delegates // of its last check
	arguments arguments

	order *stepid.Order // nil unless it is making or applying a plan

	pruning *engine.Review // nil unless its runs remove leftovers

	// Playbooks are slow to read. So the first run takes the play of Prepare, if it has only
	// playbooks and the context is this one.
	preparedIn context.Context

	state recipeState
}

// Prepare builds the recipes without contacting any host, and creates the secrets that
// they ask for. A limit that matches no host is an [*inventory.NoMatchError], and a play
// without hosts a [*NoHostError].
func (c *Client) Prepare(ctx context.Context, rs ...recipes.Recipe) (*Job, error) {
	return c.job(ctx, false, rs)
}

// Preview is like Prepare, but missing secrets get random values that are not stored. The
// job can be checked, but not applied.
func (c *Client) Preview(ctx context.Context, rs ...recipes.Recipe) (*Job, error) {
	return c.job(ctx, true, rs)
}

func (c *Client) job(ctx context.Context, preview bool, rs []recipes.Recipe) (*Job, error) {
	q, err := c.request(ctx, preview)
	if err != nil {
		return nil, err
	}
	if w := durable.WorkerOf(ctx); w != nil {
		if err := q.joinAsWorker(w); err != nil {
			return nil, err
		}
	}
	q.options.TaskTimeout = cmp.Or(q.options.TaskTimeout, time.Hour)
	j := &Job{request: q, recipes: rs, preview: preview, cleanups: &program.Cleanups{}, oldCAs: q.secrets.UnencryptedCAs(q.inv)}
	defer j.warnOfNewCAs()
	defer j.cleanups.Run()
	if !preview {
		j.buildReads = &buildreads.Finder{}
	}
	j.state.start(rs)
	for again := true; again; {
		again = j.buildReads.Observe(0, func() { _, err = j.build(ctx, nil) })
		if err != nil {
			return nil, q.abort(err)
		}
	}
	j.state.variables = program.OutlineOf(j.play.Context()).GrowingVariables() // between builds, since it reads files
	if err := j.play.CheckFilter(); err != nil && len(j.play.Needs()) == 0 {
		return nil, q.abort(err)
	}
	all := j.playHosts()
	j.hosts = slices.DeleteFunc(slices.Clone(all), func(host string) bool { return !q.includes(host) })
	if len(j.hosts) == 0 {
		return nil, q.abort(j.noHost(all))
	}
	if !onlyPlaybooks(j.play) && len(roster.Hosts(q.inv)) > 0 { // a playbook looks for the plugin beside itself
		err = roster.Unwrap(q.inv.Roster(inventory.Host{})).MissingPlugin()
		if err != nil {
			return nil, q.abort(err)
		}
	}
	if !j.cleanups.Run() && onlyPlaybooks(j.play) && reflect.ValueOf(ctx).Comparable() {
		j.preparedIn = ctx
	}
	j.state.mayBeEdited = !q.options.CommandLine
	return j, nil
}

// Play returns the play as it was last built. Before the first run it knows no facts.
func (j *Job) Play() *recipes.Play { return j.play }

// Hosts returns the hosts that the job works on, as far as they are known without facts.
func (j *Job) Hosts() []string { return slices.Clone(j.hosts) }

// Includes reports whether Options.Limit lets the host through.
func (j *Job) Includes(host string) bool { return j.request.includes(host) }

// Secrets returns all secrets that the job masks so far: those that it has read, those of
// its tasks and handlers, and the passwords of the inventory's hosts. Pass them to [Mask]
// before printing parts of the play.
func (j *Job) Secrets() []sh.Secret {
	j.request.mask.Add(j.play.KnownSecrets()...) // a deferred task may have read more
	return j.request.mask.Known()
}

// Check finds what Apply would change. With a [*plan.Recorder] among the reporters, it is the
// check of [Job.Plan], and the recorder has that plan's tasks, but not its pins.
func (j *Job) Check(ctx context.Context, also ...report.Reporter) (Result, error) {
	if isRecorder(j.request.options.Reporter) || slices.ContainsFunc(also, isRecorder) {
		ctx = program.WithPlan(ctx)
		j.book.Values().Record()
		defer j.book.Values().Rest()
	}
	if err := j.setPruning(ctx, toPrune(ctx)); err != nil {
		return Result{Check: true}, err
	}
	if err := j.prepareLogins(ctx); err != nil {
		return Result{Check: true}, err
	}
	return j.run(ctx, jobPass{check: true, drift: !program.BuildOf(ctx).ForPlan, build: j.build}, j.request.reporter(also))
}

func isRecorder(r report.Reporter) bool {
	_, is := r.(*plan.Recorder)
	return is
}

// Plan checks the hosts as "hrun plan" does, and returns the plan for [Job.ApplyPlan]. There is
// none if the check fails. To let "hrun apply" read the plan from a file, fill in its Recipes and
// Inventory, and its Limit and Extra if it has any.
//
// For the plan's [plan.Pins], the job creates the secret [plan.KeyName], unless it is a preview.
// If the check has run commands, or read a value such as the uptime, it is repeated after a second to
// find the tasks that vary; see [plan.Task.Varies].
func (j *Job) Plan(ctx context.Context, also ...report.Reporter) (plan.Plan, Result, error) {
	filter := j.request.options.Filter
	made := plan.Plan{
		Format: plan.Format, Made: time.Now().UTC().Truncate(time.Second), CheckCommands: program.BuildOf(ctx).CheckCommands,
		Tags: filter.Tags, SkipTags: filter.SkipTags, Stages: filter.Stages, Prune: toPrune(ctx).Safe, PrunePaths: toPrune(ctx).Picks,
	}
	for _, h := range roster.Hosts(j.request.inv) {
		made.Hosts = append(made.Hosts, h.Name)
	}
	var found plan.Recorder
	ctx = program.WithPlan(ctx)
	defer j.keepOrder(ctx, &stepid.Order{})()
	j.book.Open(j.preparedIn == ctx)
	result, err := j.Check(ctx, append([]report.Reporter{&found}, also...)...)
	sources := j.book.Close()
	if err != nil {
		return plan.Plan{}, result, err
	}
	made.Tasks = found.Tasks()
	j.pinArguments(ctx, &made)
	if sources != nil { // a Go task has its delegate in its title
		made.Tasks = j.delegates.addedTo(made.Tasks)
		made.NamesDelegates = true
	}
	if hasResults(j.facts) { // the recipe has built its play from them
		for i, t := range made.Tasks {
			made.Tasks[i].UsesResults = t.Result != report.OK || t.Provisional
		}
	}
	warned := len(j.request.warnings)
	if mayVary(made.Tasks, sources) || j.buildsMayVary(ctx, made.Tasks) {
		if err := j.markVarying(ctx, made.Tasks); err != nil {
			return plan.Plan{}, result, err
		}
		result.Warnings = slices.Concat(result.Warnings, j.request.warnings[warned:])
	}
	return j.pinned(ctx, made, sources), result, nil
}

// Apply brings the hosts to the state that the recipes describe. A play that destroys
// data needs consent: see Options.Confirm.
func (j *Job) Apply(ctx context.Context, also ...report.Reporter) (Result, error) {
	if w := durable.WorkerOf(ctx); w != nil {
		return Result{}, j.serve(ctx, w)
	}
	if err := j.readyToApply(ctx, toPrune(ctx)); err != nil {
		return Result{}, err
	}
	out := j.request.reporter(also)
	if j.pruning != nil {
		return j.applyAndPrune(ctx, out)
	}
	if durable.ClientOf(ctx) != nil {
		return j.applyDistributed(ctx, out)
	}
	if result, err := j.applyHarmless(ctx, out); !errors.Is(err, errNeedsConsent) {
		return result, err
	}
	review, result, err := j.review(ctx, out, func() checked { return j.precheck(ctx, out) })
	if err != nil {
		return result, err
	}
	return j.run(ctx, j.withConsent(ctx, review, jobPass{build: j.build}), out)
}

// ApplyPlan makes the changes of a plan, of which it uses the tasks, Pins, Snapshot, Places,
// NamesDelegates and CheckCommands. It checks all hosts first, and changes nothing if one differs from the plan: that is a
// [*plan.StaleError]. So is the cause of a task that only differs once the run is underway;
// see Options.BeyondPlan. If the run misses planned tasks, and the plan has no reason for
// that, the error is a [*plan.UnreachedError].
func (j *Job) ApplyPlan(ctx context.Context, made plan.Plan, also ...report.Reporter) (Result, error) {
	if durable.ClientOf(ctx) != nil || durable.WorkerOf(ctx) != nil {
		return Result{}, j.request.abort(errDistributedPlan)
	}
	if err := j.readyToApply(ctx, prune.Selection{Safe: made.Prune, Picks: made.PrunePaths}); err != nil {
		return Result{}, err
	}
	if made.CheckCommands {
		ctx = program.WithBuild(ctx, func(b *program.Build) { b.CheckCommands = true })
	}
	if !made.Made.IsZero() {
		ctx = program.WithBuild(ctx, func(b *program.Build) { b.PlanAge = max(time.Since(made.Made), 0) })
	}
	out := j.request.reporter(also)
	made.Tasks = j.maskNames(made.Tasks)
	if err := j.replay(ctx, made); err != nil {
		return Result{}, j.request.abort(err)
	}
	defer j.book.Values().Rest()
	defer j.followOrder(ctx, made)()
	j.expect(ctx, made)
	defer j.book.Apply(planinput.Applied{})
	var found checked
	review, result, err := j.review(ctx, out, func() checked {
		ctx, found = j.verify(ctx, made, out)
		made.Tasks = found.tasks // the same, and with what older plans lack
		return found
	})
	if err != nil {
		return result, err
	}
	return j.runPlan(ctx, made, found, review, out)
}

func (j *Job) readyToApply(ctx context.Context, selection prune.Selection) error {
	if j.preview {
		return j.request.abort(errors.New("a preview cannot be applied, because its secrets are not stored: use Prepare"))
	}
	if err := j.setPruning(ctx, selection); err != nil {
		return err
	}
	return j.prepareLogins(ctx)
}

func (j *Job) prepareLogins(ctx context.Context) error {
	if durable.ClientOf(ctx) != nil { // only the workers log in
		return nil
	}
	inv := j.request.inventory(ctx)
	return j.request.prepareLogins(ctx, inv, j.knownLogins(inv))
}

// jobBuild builds a job's play with the facts that are known.
type jobBuild func(context.Context, recipes.Facts) (*recipes.Play, error)

// jobPass describes one run of a job.
type jobPass struct {
	check   bool
	drift   bool // the check only looks for that
	build   jobBuild
	planned func(change report.Event, next bool) error // refuses changes that a plan lacks; may be nil
	consent func(engine.Proposal) error                // refuses those that the user does not want; may be nil

	premises *engine.Premises // see [engine.Engine]

	beforeConsent bool // workers check before a question about destructive changes
}

// run hands the job to the engine.
func (j *Job) run(ctx context.Context, pass jobPass, out report.Reporter) (Result, error) {
	if durable.ClientOf(ctx) != nil { // for a check; see [Job.applyDistributed]
		return j.distribute(ctx, pass, reviewed{}, out)
	}
	defer j.cleanups.Run()
	var warnings inbox[string]
	engine := j.request.engine(ctx, pass.check, j.request.options.Approve, report.Func(func(e report.Event) {
		if e.Kind == report.Warning {
			warnings.add(e.Warning)
		}
		out.Report(e)
	}))
	engine.Leftovers = j.leftovers(ctx, engine.HostRecord)
	engine.BuildReads = j.buildReads
	engine.Moved = j.book.Applied().Moved
	j.delegates.byChange.Clear()
	engine.Delegated = j.delegates.add
	j.arguments.reset()
	engine.Defined = j.arguments.add
	j.scheduled = nil
	engine.Scheduled = func(from int, stages []*recipes.Stage) { j.scheduled = append(j.scheduled[:from], stages...) }
	engine.Consent = pass.consent
	engine.Premises = pass.premises
	engine.Planned, engine.DriftOnly = pass.planned, pass.drift
	summary, err := engine.Apply(ctx, func(known recipes.Facts) (*recipes.Play, error) { return pass.build(ctx, known) })
	j.warnOfNewCAs()
	return newResult(summary, slices.Concat(j.request.warnings, warnings.all()), err), newRunError(err)
}

func (j *Job) build(ctx context.Context, known recipes.Facts) (*recipes.Play, error) {
	unused := j.preparedIn == ctx
	j.preparedIn = nil
	if unused && len(known) == 0 {
		return j.play, nil
	}
	_, err := j.buildOnce(ctx, known)
	if err == nil && len(known) == 0 {
		err = j.checkState(ctx)
	}
	err = cmp.Or(err, j.state.err)
	if err != nil {
		return nil, err
	}
	for _, text := range j.state.warnings() {
		j.play.Warn("%s", text)
	}
	return j.play, nil
}

func (j *Job) buildOnce(ctx context.Context, known recipes.Facts) (play *recipes.Play, err error) {
	defer func() {
		if recovered := recover(); recovered != nil { // its value may hold a secret
			e := NewPanicError(recovered)
			e.Value, err = j.request.mask.Text(e.Value), e
		}
	}()
	roles, err := compiledRoles(j.request.options.GoRoles)
	if err != nil {
		return nil, err
	}
	building := program.WithBuild(j.book.Building(ctx), func(b *program.Build) {
		b.Roles = slices.Concat(b.Roles, roles)
		b.Limit = j.request.includes
		b.Answers = &j.answers
		b.JobValues = &j.values
		b.Cleanups = j.cleanups
		b.AwaitsLocalFiles = durable.ClientOf(ctx) == nil && durable.WorkerOf(ctx) == nil
		b.LocalChanges = known[program.PastHost][program.LocalChangesFact]
		b.AuditsParameters = b.AuditsParameters || !j.request.options.CommandLine
		b.Order = j.order
		b.Watcher = j.buildReads
	})
	play, err = j.request.options.Filter.Build(building, known, j.request.inventory(ctx), j.request.playSecrets(ctx), j.recipes...)
	if err == nil {
		j.play, j.facts = play, known
		j.request.mask.AddStages(play.Stages)
		j.request.mask.Add(slices.Concat(play.Concealed(), play.KnownSecrets())...)
	}
	return play, err
}

// isInterpreted reports whether a host's work in a stage is a play or a role of a playbook.
func isInterpreted(h *recipes.Host) (is bool) {
	if len(h.Work) == 1 {
		flow, ok := h.Work[0].Task.(program.Flow)
		is = ok && flow.Call == nil
	}
	return is
}

func onlyPlaybooks(play *recipes.Play) bool {
	return len(play.Needs()) == 0 && !slices.ContainsFunc(play.Stages, func(s *recipes.Stage) bool {
		return slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool { return !isInterpreted(h) })
	})
}

// knownLogins returns the job's hosts, without those whose connection needs a variable that
// only their playbook may have.
func (j *Job) knownLogins(inv *inventory.Inventory) []string {
	interpreted := map[string]bool{}
	for _, s := range j.play.Stages {
		for _, h := range s.Hosts {
			interpreted[h.Name] = interpreted[h.Name] || isInterpreted(h)
		}
	}
	return slices.DeleteFunc(j.Hosts(), func(name string) bool {
		if !interpreted[name] {
			return false
		}
		h, _ := inv.Host(name)
		_, err := h.WithPasswords()
		return errors.As(err, new(jinja.Undefined))
	})
}

// playHosts returns the hosts of the play in the order of its stages, and then those that
// it only asks for facts.
func (j *Job) playHosts() []string {
	var names []string
	seen := map[string]bool{}
	add := func(name string) {
		if !seen[name] {
			seen[name] = true
			names = append(names, name)
		}
	}
	for _, s := range j.play.Stages {
		for _, h := range s.Hosts {
			add(h.Name)
		}
	}
	for _, n := range j.play.Needs() {
		add(n.Host.Name)
	}
	return names
}

func (j *Job) warnOfNewCAs() {
	for _, name := range j.request.secrets.UnencryptedCAs(j.request.inv) {
		if !slices.Contains(j.oldCAs, name) && !j.request.accepts("", warning.UnencryptedCA) {
			j.request.warn(&UnencryptedCAError{Name: name})
		}
	}
}

// UnencryptedCAError is the warning that a job has created an SSH CA in a store without
// recipients.
type UnencryptedCAError struct{ Name string }

func (e *UnencryptedCAError) Error() string {
	return "the key of the new SSH CA " + e.Name + " is not encrypted: anyone who can read it can log in to every machine that trusts the CA"
}
