package callback

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// text is the default format: a banner for each task, and a line for each host.
type text struct {
	*screen
	shown    string // identifies the task whose banner came last
	included inclusions
}

func (t *text) marker() string {
	if t.Check && t.CheckMarkers {
		return " [CHECK MODE]"
	}
	return ""
}

func (t *text) play(p observe.Play, hasHosts bool) {
	t.flush()
	t.shown = ""
	t.banner("PLAY [" + p.Name + "]" + t.marker())
	if !hasHosts {
		t.print(cyan, "skipping: no hosts matched")
	}
}

func (t *text) start(task observe.Task, alone bool) {
	if alone && !t.HideOK && !t.HideSkipped { // otherwise a task without lines has no banner
		t.head(task)
	}
}

// head prints the banner of a task, unless it is the last one.
func (t *text) head(task observe.Task) {
	id, kind := key(task), "TASK"
	if task.Module == "meta" { // its lines do not name the host
		id += task.Host
	}
	if id == t.shown {
		return
	}
	t.flush()
	if task.Handler {
		kind = "RUNNING HANDLER"
	}
	t.shown = id
	t.banner(kind + " [" + task.Title + "]" + t.marker())
	if t.Verbosity > 1 && task.Place.File != "" {
		t.print(gray, "task path: "+place(task.Place))
	}
}

func place(p value.Place) string {
	if p.File != "" {
		p.File = paths.Abs(p.File)
	}
	return p.String()
}

func (t *text) flush() {
	for _, i := range t.included {
		t.print(cyan, "included: "+i.Name+" for "+strings.Join(i.hosts, ", ")+i.item())
	}
	t.included = nil
}

func (t *text) retry(task observe.Task, left int) {
	t.head(task)
	t.print(gray, fmt.Sprintf("FAILED - RETRYING: [%s]: %s (%d retries left).", task.Host, task.Title, left))
}

func (t *text) item(r result) {
	if r.failed() {
		t.failure(r, "failed: "+r.host()+" (item="+r.Label+")")
	} else {
		t.success(r, " => (item="+r.Label+")")
	}
}

func (t *text) result(r result) {
	for _, i := range r.includes {
		t.head(r.task)
		t.included.add(r.task, i)
	}
	switch {
	case len(r.items) > 0 && r.status != skipped: // each has its line
	case r.Values["unreachable"] == true:
		t.failure(r, "fatal: "+r.host()+": UNREACHABLE!")
	case r.failed():
		t.failure(r, "fatal: "+r.host()+": FAILED!")
	default:
		t.success(r, "")
	}
	if r.status == ignored {
		t.print(cyan, "...ignoring")
	}
}

func (r result) host() string {
	if r.Delegate == "" || r.Delegate == r.task.Host || r.status == skipped {
		return "[" + r.task.Host + "]"
	}
	return "[" + r.task.Host + " -> " + r.Delegate + "]"
}

func (t *text) success(r result, item string) {
	directs := slices.Contains([]string{"meta", "include_tasks", "include_role"}, r.task.Module)
	if r.status == ok && (directs || t.HideOK) || r.status == skipped && t.HideSkipped {
		return
	}
	t.head(r.task)
	for _, d := range r.differences() {
		t.diff(d)
	}
	word, c := "ok", green
	switch r.status {
	case changed:
		word, c = "changed", yellow
	case skipped:
		word, c = "skipping", cyan
		if item != "" {
			item += " "
		}
	case waiting:
		t.print(blue, "waiting: "+r.host()+item+" => "+r.why)
		return
	}
	line := word + ": " + r.host() + item
	if r.speaks() || t.Verbosity > 0 && !r.gathers() {
		line += " => " + t.dump(r)
	}
	t.print(c, line)
}

func (t *text) failure(r result, start string) {
	t.head(r.task)
	to, c := t.Stdout, red
	if t.FailedToStderr {
		to = t.Stderr
	}
	if r.Values["unreachable"] == true {
		c = brightRed
	}
	t.write(to, t.paint(red, strings.TrimSpace("[ERROR]: Task failed: "+r.why+"\n"+r.hint)))
	t.write(to, t.paint(c, start+" => "+t.dump(r)))
}

func (r result) gathers() bool { return r.task.Module == "setup" || r.task.Module == "gather_facts" }

// speaks reports whether the result is shown even without -v.
func (r result) speaks() bool {
	return r.Speaks && !r.Hidden && r.status != skipped && r.Values["exception"] == nil
}

func (t *text) dump(r result) string {
	values := r.without("failed", "skipped", "exception", "warnings", "deprecations", "invocation", "diff")
	if len(r.items) > 0 {
		delete(values, "results")
	}
	if message, has := values["msg"]; r.task.Module == "debug" && !r.Hidden {
		delete(values, "changed")
		delete(values, "skip_reason")
		if has {
			values = map[string]any{"msg": message}
		}
	}
	switch {
	case t.YAML:
		return toYAML(values)
	case r.speaks() || t.Verbosity > 2:
		return toJSON(values, 4)
	}
	return toJSON(values, 0)
}

func (t *text) finish(s *stats) {
	t.flush()
	t.banner("PLAY RECAP")
	for _, name := range slices.Sorted(maps.Keys(s.hosts)) {
		t.write(t.Stdout, t.recap(name, s.hosts[name]))
	}
	t.print(plain, "")
	if t.CustomStats && len(s.custom) > 0 {
		t.banner("CUSTOM STATS:")
		line := func(host string) string {
			return "\t" + cmp.Or(host, "RUN") + ": " + strings.ReplaceAll(toJSON(s.custom[host], 1), "\n", "")
		}
		for _, host := range slices.Sorted(maps.Keys(s.custom)) {
			if host != "" {
				t.print(plain, line(host))
			}
		}
		if s.custom[""] != nil {
			t.print(plain, "\n"+line(""))
		}
		t.print(plain, "")
	}
	if t.marker() != "" {
		t.banner("DRY RUN")
	}
}

func (t *text) recap(host string, c *counts) string {
	overall := green
	if c.failed+c.unreachable > 0 {
		overall = red
	} else if c.changed > 0 {
		overall = yellow
	}
	line := t.paint(overall, host) + strings.Repeat(" ", max(26-len([]rune(host)), 0)) + " :"
	add := func(name string, n int, c color) {
		if n == 0 {
			c = plain
		}
		line += " " + t.paint(c, fmt.Sprintf("%s=%-4d", name, n))
	}
	add("ok", c.ok, green)
	add("changed", c.changed, yellow)
	add("unreachable", c.unreachable, brightRed)
	add("failed", c.failed, red)
	add("skipped", c.skipped, cyan)
	add("rescued", c.rescued, green)
	add("ignored", c.ignored, purple)
	return line
}
