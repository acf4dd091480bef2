package restore_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// verdicts describes a decision in a few words.
func (h *host) verdicts(force bool) string {
	d := h.decide(force)
	var all []string
	for _, t := range d.Paths {
		switch task := t.Task; {
		case !t.Due:
		case task.KeepsContent:
			all = append(all, fmt.Sprintf("%s only %o", task.Path, task.To.Mode))
		default:
			all = append(all, fmt.Sprintf("%s %s %o", task.Path, task.To.Type, task.To.Mode))
		}
	}
	for _, r := range d.Refused {
		all = append(all, "refused: "+r.Text)
	}
	for _, r := range d.Stays {
		all = append(all, r.Text)
	}
	for _, u := range d.Units {
		all = append(all, strings.Join(strings.Fields(u.Name+" "+u.Before.Active+" "+string(u.Repeat)), " "))
	}
	for _, m := range d.Pending {
		all = append(all, m.File+m.Notes)
	}
	return strings.ReplaceAll(strings.Join(all, "; "), h.path("")+"/", "")
}

func (h *host) expect(want string) {
	h.t.Helper()
	if got := h.verdicts(false); got != want {
		h.t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestOnlyWhatATaskWroteIsReversed(t *testing.T) {
	t.Parallel()
	const (
		changed    = "refused: f has changed since"
		attributes = "refused: f has got another owner or mode since"
		setID      = "refused: f has another content by now, which must not get its set-ID bits"
		linked     = "refused: f has become a hard link to another file"
	)
	for name, c := range map[string]struct {
		scope               string
		before, task, later sh.Script
		want, forced        string
	}{
		"as it was left":      {"w", ":", "echo 2 >f", ":", "f file 644", "f file 644"},
		"edited":              {"w", ":", "echo 2 >f", "echo 3 >f", changed, "f file 644"},
		"removed":             {"w", ":", "echo 2 >f", "rm f", "refused: f has been removed since", "f file 644"},
		"created again":       {"r", ":", "rm f", "echo 3 >f", "refused: f has been created again since", "f file 644"},
		"created, edited":     {"w", "rm f", "echo 2 >f", "echo 3 >f", changed, "f absent 0"},
		"a later mode":        {"w", ":", "echo 2 >f", "chmod 600 f", attributes, "f file 600"},
		"a third mode":        {"a", ":", "chmod 600 f", "chmod 640 f", attributes, "f only 644"},
		"written meanwhile":   {"a", ":", "chmod 600 f; echo 2 >>f", ":", "f only 644", "f only 644"},
		"written later":       {"a", ":", "chmod 600 f", "echo 2 >>f", "f only 644", "f only 644"},
		"gone meanwhile":      {"a", ":", "rm f", ":", "", ""},
		"gone later":          {"a", ":", "chmod 600 f", "rm f", "", ""},
		"back at once":        {"r", ":", "rm f; echo 2 >f", ":", "", ""},
		"left alone":          {"w", ":", ":", "echo 2 >f", "", ""},
		"set-ID":              {"a", "chmod 4755 f", "chmod 755 f", "echo 2 >f", setID, setID},
		"another file's name": {"a", ":", "chmod 600 f", "echo 2 >g; chmod 600 g; ln -f g f", linked, linked},
		"half restored":       {"w", ":", "echo 2 >f; chmod 600 f", "echo 1 >f", "f only 644", "f only 644"},
		"between two types":   {"w", "rm f; mkdir f", "rmdir f; echo 2 >f", "rm f", "f directory 755", "f directory 755"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHost(t, "dash", nil)
			h.in("echo 1 >f; " + c.before)
			h.begin("task", c.scope, "-")
			h.do(c.task, "f")
			h.in(c.later)
			h.expect(c.want)
			if got := h.verdicts(true); got != c.forced {
				t.Errorf("by force: %s, want %s", got, c.forced)
			}
			now := h.state(h.path("f"))
			h.undo()
			if left := h.state(h.path("f")); left.Same(now) == strings.HasPrefix(c.want, "f ") || c.scope == "a" && left.Digest != now.Digest {
				t.Errorf("the host has found %+v, and left %+v", now, left)
			}
		})
	}
}

func TestLaterOwnerOrGroupStays(t *testing.T) {
	testenv.NeedRoot(t)
	t.Parallel()
	for _, later := range []sh.Script{"chown 5 f", "chgrp 5 f"} {
		for task, want := range map[sh.Script]string{
			"echo 2 >f":   "refused: f has got another owner or mode since",
			"chown 4:4 f": "refused: f has got another owner or mode since",
			"chmod 600 f": "f only 644",
		} {
			h := newHost(t, "dash", nil)
			h.in("echo 1 >f")
			h.do(task, "f")
			owner := h.in(later + "; stat -c %u:%g f")
			h.expect(want)
			h.undo()
			if got := h.in("stat -c %u:%g f"); got != owner {
				t.Errorf("after %s and %s, the owner is %s", task, later, got)
			}
		}
	}
}

func TestWriteBetweenTwoTasksIsAnEdit(t *testing.T) {
	h := newHost(t, "dash", nil)
	h.do("echo 1 >f", "f")
	h.in("echo row >>f")
	h.begin("second", "w", "-")
	h.do("echo 2 >>f", "f")
	h.expect("refused: f has changed since")
}

func TestOnlyPlannedContentIsTheTasks(t *testing.T) {
	h := newHost(t, "dash", nil)
	h.record(h.path("f"))
	h.in("echo 1 >f")
	h.expect("refused: f has changed, and the run was interrupted before it could record what it wrote there")

	h.restart()
	h.change = "d"
	h.line("change", "d", "1", "web", "d", "-", "w", "-", "-", fmt.Sprintf("%x", sha256.Sum256([]byte("2\n"))), "-")
	h.record(h.path("f"))
	h.expect("")
	h.in("echo 2 >f")
	h.expect("f file 644")
	h.in("echo row >>f")
	h.expect("refused: f has changed since")
	h.line("done", "d", "0")
	h.leave(h.path("f"))
	h.expect("refused: f has changed since")
}

func TestTaskIsReversedWhollyOrNotAtAll(t *testing.T) {
	eachShell(t, nil, func(_ *testing.T, h *host) {
		h.do("echo 1 | tee a b", "a", "b")
		h.line("notify", "c", "to-reload", "-")
		h.line("unit", "c", "systemd", "web.service", "-", "inactive", "-", "-", "active", "-")
		h.begin("allow", "w", "ufw rule")
		h.do("echo 1 >rules", "rules")
		h.begin("edit", "w", "-")
		h.do("echo 2 >rules", "rules")
		h.begin("sysctl", "w", "-")
		h.do("echo 1 >settings", "settings")
		h.line("change", "load", "1", "web", "sysctl", "-", "w", "kernel parameter", "-", "-", "sysctl")
		h.begin("apart", "w", "-")
		h.do("echo 1 >z", "z")
		h.in("echo 2 >b")
		h.expect("z absent 0; refused: b has changed since; allow (ufw rule); sysctl (kernel parameter); " +
			"edit: a task is only reversed as a whole, and rules stays; c: a task is only reversed as a whole, and b stays")
	})
}

func TestHandlersThatAreNotRepeatedBecomePending(t *testing.T) {
	eachShell(t, nil, func(_ *testing.T, h *host) {
		h.do("echo 1 >f", "f")
		for _, handler := range []string{"command", "cluster", "service"} {
			h.line("notify", "c", "to-"+handler, "-")
		}
		h.line("notify", "c", "to-unreached", " note\n")
		h.begin("create", "w", "database")
		h.line("notify", "create", "to-import", "-")
		h.begin("command", "wh", "command")
		h.line("handles", "command", "to-command")
		h.line("notify", "command", "to-after-command", "-")
		for handler, flags := range map[string]string{"cluster": "whf", "service": "wh"} {
			h.begin(handler, flags, "-")
			h.line("handles", handler, "to-"+handler)
			h.line("repeat", handler, "systemd", handler, "reload")
		}
		h.expect("f absent 0; create (database); command (command) is not repeated; service reload; to-command; to-cluster; to-unreached note\n; to-after-command")
		h.in("rm f")
		h.expect("create (database); command (command) is not repeated; service reload")
	})
}

func TestHostLeavesTheCauseOfACommandUnlessItGivesAccess(t *testing.T) {
	eachShell(t, nil, func(t *testing.T, h *host) {
		for _, name := range []string{"app", "sshd"} {
			h.in("echo 0 >" + sh.Word(name))
			h.change = name
			h.line("change", name, "1", "web", name, name+".yml:1", "w", "-", "-", "-", "-")
			h.do("echo 1 >"+sh.Word(name), name)
			h.begin("load"+name, "w", "command")
			h.line("cause", h.change, name+".yml:1")
		}
		said := h.undoWith(`gives_access() { [ "${2##*/}" = sshd ]; }`).Stdout
		h.in("grep 1 app && grep 0 sshd")
		if !strings.Contains(said, `app is read for the condition of "loadapp"`) || !strings.Contains(said, "loadsshd ran because") {
			t.Errorf("the host says:\n%s", said)
		}
	})
}

func TestHostMarksThePathsOfAUsedResult(t *testing.T) {
	eachShell(t, nil, func(t *testing.T, h *host) {
		h.in("echo 1 | tee content mode")
		h.do("touch unused", "unused")
		h.begin("d", "wu", "-")
		h.do("echo 2 >content; chmod 600 mode; mkdir new; touch new/file", "content", "mode", "new", "new/file")
		said := h.undo()
		got := strings.ReplaceAll(h.in("cat ../state/owed/restored-1-*"), h.path("")+"/", "")
		if got != "content\tcontent\t-\t.\nattributes\tmode\t-\t.\ntype\tnew\t-\t.\n" || strings.Count(said.Stdout, "pending: ") != 3 {
			t.Errorf("the markers are %q, and the host says %+v", got, said)
		}
		h.in(`grep 'content	-	wu' ../state/record-1/*-undo-r1/log`) // for an undo of the undo
	})
}

func TestWhatIsDoneWithUnits(t *testing.T) {
	h := newHost(t, "dash", nil)
	for run, want := range map[string]string{
		"reload":                "web reload",
		"reload restart reload": "web restart",
		"inactive restart":      "web.service inactive restart",
		"active":                "web.service active",
		"active inactive":       "web.service active restart",
	} {
		h.restart()
		for word := range strings.FieldsSeq(run) {
			if strings.HasSuffix(word, "active") {
				h.line("unit", "c", "systemd", "web.service", "-", word, "-", "-", "-", "-")
			} else {
				h.line("repeat", "c", "-", "web", word)
			}
		}
		h.expect(want)
	}
}

func TestLogThatIsCutAnywhereIsNamed(t *testing.T) {
	t.Parallel()
	h := newHost(t, "dash", nil)
	h.do("echo 1 >a", "a")
	h.line("end")
	h.begin("d", "w", "-")
	h.do("echo 1 >b", "b")
	ends := sh.Word(h.dir() + "/ends")
	h.must(`printf '\n\n' >` + ends)
	h.expect("a absent 0; b absent 0")
	for size := range len(h.log) + 1 {
		if size%40 != 0 && h.log[size-1] != '\n' {
			continue
		}
		if err := os.WriteFile(h.dir()+"/log", []byte(h.log[:size]), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := h.verdicts(true); !strings.Contains(got, "refused: the log of run r1 is cut short") {
			t.Errorf("with %d bytes: %s", size, got)
		}
	}
	h.must("echo >" + ends)
	h.expect("a absent 0; b absent 0; the log of run r1 lacks its end: the run was interrupted, and is undone as far as it is recorded")
}

func TestFileWithTwoNamesGetsItsFirstMode(t *testing.T) {
	eachShell(t, nil, func(_ *testing.T, h *host) {
		inode := strings.TrimSpace(h.in("echo 1 >a; ln a b; stat -c %i a"))
		for i, name := range []string{"b", "a"} {
			h.begin(name, "a", "-")
			h.record(h.path(name))
			h.log = strings.TrimSuffix(h.log, ".\n") + inode + "\t2\t.\n"
			h.in(sh.Cmd("chmod", []string{"600", "640"}[i], name))
			h.leave(h.path(name))
		}
		h.expect("a only 644; b only 644")
	})
}
