package playbooktest

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

// The statuses of a task.
const (
	ok      = "ok"
	changed = "changed"
	skipped = "skipped"
	failed  = "failed"
	ignored = "ignored"
	rescued = "rescued"
)

// recording is what the runs of a case have reported.
type recording []run

type run struct {
	failed bool
	hosts  map[string][]task
}

type task struct {
	name, status string
	messages     []string // of debug, in JSON, after the name if it shows a variable; one for each item
}

const heading = "# What Ansible reported. TestSoakRecordings writes this file.\n"

func (r recording) String() string {
	var b strings.Builder
	for i, run := range r {
		outcome := "succeeded"
		if run.failed {
			outcome = failed
		}
		fmt.Fprintf(&b, "run %d %s\n", i+1, outcome)
		for _, host := range slices.Sorted(maps.Keys(run.hosts)) {
			fmt.Fprintf(&b, "host %s\n", host)
			for _, task := range run.hosts[host] {
				fmt.Fprintf(&b, "  %-8s%s\n", task.status, task.name)
				for _, message := range task.messages {
					fmt.Fprintf(&b, "          > %s\n", message)
				}
			}
		}
	}
	return b.String()
}

func readRecording(t testing.TB, c Case) recording {
	t.Helper()
	text, err := os.ReadFile(c.recordingFile())
	if err != nil {
		t.Fatalf("%v; record it: go test -tags lab,soak -run TestSoakRecordings/%s/%s -update", err, c.Area, c.Name)
	}
	r, err := parseRecording(string(text))
	if err != nil {
		t.Fatalf("%s: %v", c.recordingFile(), err)
	}
	return r
}

func parseRecording(text string) (r recording, err error) {
	var hosts map[string][]task
	var host string
	for line := range strings.Lines(strings.TrimPrefix(text, heading)) {
		first, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch tasks := hosts[host]; {
		case first == "run":
			hosts, host = map[string][]task{}, ""
			r = append(r, run{failed: strings.HasSuffix(rest, failed), hosts: hosts})
		case first == "host" && hosts != nil:
			host = rest
		case first == ">" && len(tasks) > 0:
			tasks[len(tasks)-1].messages = append(tasks[len(tasks)-1].messages, rest)
		case host != "" && slices.Contains([]string{ok, changed, skipped, failed, ignored, rescued}, first):
			hosts[host] = append(tasks, task{name: strings.TrimSpace(rest), status: first})
		default:
			return nil, fmt.Errorf("unexpected line %q", line)
		}
	}
	return r, nil
}

// edit returns a copy with each task changed by f, and without those that are then skipped.
// Runs count from 0.
func (r recording) edit(f func(run int, t *task)) recording {
	var edited recording
	for i, old := range r {
		hosts := map[string][]task{}
		for host, tasks := range old.hosts {
			for _, task := range tasks {
				f(i, &task)
				if task.status != skipped {
					hosts[host] = append(hosts[host], task)
				}
			}
		}
		edited = append(edited, run{old.failed, hosts})
	}
	return edited
}

// ran returns the recording without skipped tasks.
func (r recording) ran() recording { return r.edit(func(int, *task) {}) }

// difference is a task for which hrun reports another status than Ansible on purpose.
type difference struct {
	task     string
	statuses []string // by run; the last one repeats
	last     string   // if not empty, only hrun reports the task, as the last of this host
}

func (d difference) status(run int) string { return d.statuses[min(run, len(d.statuses)-1)] }

// expected returns what hrun must report, which calls an ignored failure rescued. A
// difference that changes nothing is an error.
func (r recording) expected(differences []difference) (recording, error) {
	used := map[string]bool{}
	want := r.edit(func(run int, t *task) {
		if t.status == ignored {
			t.status = rescued
		}
		for _, d := range differences {
			if status := d.status(run); d.last == "" && d.task == t.name && status != t.status {
				t.status, used[d.task] = status, true
			}
		}
	})
	for _, d := range differences {
		if d.last != "" {
			for i, run := range want {
				run.hosts[d.last] = append(run.hosts[d.last], task{name: d.task, status: d.status(i)})
			}
		} else if !used[d.task] {
			return nil, fmt.Errorf("the stated difference for %q is none", d.task)
		}
	}
	return want, nil
}
