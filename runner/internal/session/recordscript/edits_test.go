package recordscript_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// edits returns the name of each path that is edited since the only run, and whether it is gone.
func (l *lab) edits() (all []string) {
	l.t.Helper()
	var stdout, stderr strings.Builder
	script := fmt.Sprintf("hrun_state=%s\n%s\n", l.state, hostrecord.ReadPresent)
	status := l.serve(strings.NewReader(script), &stdout, &stderr)
	record, err := hostrecord.Parse(stdout.String())
	if err != nil || status != 0 || len(record.Logs) != 1 {
		l.t.Fatalf("status %d, error %v:\n%s%s", status, err, &stdout, &stderr)
	}
	for _, e := range record.Edits(hostrecord.Intent{Trees: []string{l.dir}}) {
		all = append(all, fmt.Sprint(path.Base(e.Path), " ", e.Removed))
	}
	return all
}

func TestCommandThatStartsInTheRootNamesNoFile(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`printf '#!/bin/sh\necho edited >"${0%%/edit}/conf"\n' >edit; chmod +x edit`)
	l.apply(work(func(h *recipes.Host) {
		h.Do(file.Content{Path: l.path("conf"), Body: "managed"}, command.Run{Name: "edit", Script: sh.Word(l.path("edit"))})
	}))
	if got := l.edits(); !slices.Equal(got, []string{"conf false"}) {
		t.Errorf("edits: %q", got)
	}
}

func TestEditsOnTheHost(t *testing.T) {
	for _, shell := range []string{"sh", "busybox"} {
		t.Run(shell, func(t *testing.T) {
			l := newLab(t)
			if shell == "busybox" {
				l.onlyBusyBox()
			}
			l.apply(l.playbook(`  tasks:
  - {copy: {content: "one", dest: "{{ dir }}/{{ item }}"}, loop: [same size, mode, removed, touched, rewritten, "*", "back\\slash"]}
  - {file: {src: one, dest: "{{ dir }}/{{ item }}", state: link, force: true}, loop: [link, kept link, forged]}
  - {file: {path: "{{ dir }}/directory", state: directory}}
`))
			l.sh(`cp -p 'same size' time; printf two >'same size'; touch -r time 'same size'
chmod 600 mode; rm removed; touch -d 2001-01-01 touched; printf one >rewritten; echo >directory/new
ln -sf two link; ln -sf "$(printf 'a\n==> 000009-x/log <==\n')" forged`)
			got := l.edits()
			if want := []string{"link false", "mode false", "removed true", "same size false"}; !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
