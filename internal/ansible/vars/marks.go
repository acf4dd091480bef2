package vars

import (
	"strings"
	"sync/atomic"
)

// Marks say where a value may come from. They go by the names of variables, so they also cover values that
// are too short to be masked. They decide what a command and the values of a condition show,
// which tasks a new run may skip, and which files are never leftovers.
type Marks uint32

// The marks. Journals store these numbers.
const (
	Withheld Marks = 1 << iota // a task or an option with no_log
	Output                     // a program or a file
	Password                   // a variable or a key that is named like a secret
	Result                     // what a task of the run has found or done
	Varies                     // the time, chance, the person who runs hrun, or the hosts that the run includes
	Checkout                   // where the project is on the control node
)

// Has reports whether a mark is set.
func (m Marks) Has(mark Marks) bool { return m&mark != 0 }

// Mark adds marks to the variables of a name, on all hosts.
func (r *Run) Mark(name string, marks Marks) {
	if r.marksOf(name)&marks != marks {
		r.marks.add(name, &atomic.Uint32{})
		all, _ := r.marks.get(name)
		all.Or(uint32(marks))
	}
}

func (r *Run) marksOf(name string) Marks {
	if all, ok := r.marks.get(name); ok {
		return Marks(all.Load())
	}
	return 0
}

// Marks returns those of all that the view has read. Any of its values may be made of that.
func (v *View) Marks() Marks {
	if v.task.output {
		return v.task.marks | Output
	}
	return v.task.marks
}

func (v *View) noteOrigin(name string) {
	v.task.marks |= v.run.marksOf(name)
	if name == "ansible_failed_result" {
		v.task.marks |= Output
	}
	if name == "ansible_local" { // tasks write the files that it comes from
		v.task.marks |= Result
	}
	v.task.marks |= marksByName(name)
}

// marksByName returns the marks of a fact, or of a variable that Ansible defines.
func marksByName(name string) Marks {
	switch strings.TrimPrefix(name, factPrefix) {
	case "date_time", "uptime_seconds", "env", "user_id", "user_dir", "user_uid", "user_gid", "user", "ssh_user",
		"check_mode", "diff_mode", "limit", "run_tags", "skip_tags", "play_hosts_all", "play_batch":
		if strings.HasPrefix(name, factPrefix) {
			return Varies
		}
	case "play_hosts":
		return Varies
	case "playbook_dir", "role_path", "inventory_dir":
		return Checkout
	}
	return 0
}

func (v *View) varies() { v.task.marks |= Varies }
