//go:build linux

package playbook_test

import (
	"path/filepath"
	"testing"
)

func (l *lab) countRecords() int {
	files, err := filepath.Glob(filepath.Join(l.dir, "a/state/owed/to-*"))
	l.must(err)
	return len(files)
}

func TestHandlerKeepsItsRecordUntilAllOfItHasSucceeded(t *testing.T) {
	t.Parallel()
	const broken = "test -e {{ dir }}/fixed"
	for name, handler := range map[string]string{
		"status":       "shell: '" + broken + "'",
		"killed shell": "shell: '" + broken + " || kill -s KILL 0'",
		"timeout":      "shell: '" + broken + " || sleep 600', timeout: \"{{ 100 if (dir ~ '/fixed') is exists else 1 }}\"",
		"directory":    "command: {cmd: 'true', chdir: '{{ dir }}/fixed'}",
		"later item":   "shell: '{{ item }}', loop: ['true', '" + broken + "']",
		"failed_when":  "shell: '" + broken + " || echo no', register: r, failed_when: r.stdout == 'no'",
		"constant":     "command: 'true', failed_when: \"(dir ~ '/fixed') is not exists\"",
		"until":        "command: 'true', until: \"(dir ~ '/fixed') is exists\", retries: 1, delay: 0",
		"include":      "include_tasks: both.yml",
	} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, "a")
			l.write("both.yml", "[{command: 'true'}, {shell: '"+broken+"'}]")
			site := l.play("\nhandlers: [{name: tell, " + handler + "}]\ntasks:" + put("x", "notify: tell"))
			if _, err := l.client().Apply(l.Context(), site); err == nil || l.countRecords() != 1 {
				t.Fatalf("%d records after the error %v", l.countRecords(), err)
			}
			l.write("a/fixed/file", "")
			if a := l.apply(site).Hosts["a"]; a.Changed == 0 || l.countRecords() != 0 {
				t.Errorf("%d records after %+v", l.countRecords(), a.Counts)
			}
		})
	}
}

func TestHandlerThatIsNotifiedAgainIsRecordedAgain(t *testing.T) {
	l := newSeriesLab(t, "a")
	tasks := tell + "\ntasks:" + put("x", "notify: tell") + "\n- meta: flush_handlers" + put("y", "notify: tell")
	l.fails("later", l.play(tasks+"\n- {name: later, command: 'false'}"))
	l.apply(l.play(tasks))
	l.expect(l.read("a/log"), "told told")
	if l.countRecords() != 0 {
		t.Error("the record is left")
	}
}

func TestRecordThatItsHandlerCouldNotRemoveIsRemovedNext(t *testing.T) {
	l := newSeriesLab(t, "a")
	l.program("a", "rm", `case $* in */owed/to-*) ! mkdir ~/once || exit 1 ;; esac; real "$@"`)
	l.apply(l.play(tell + "\ntasks:" + put("x", "notify: tell")))
	l.expect(l.read("a/log"), "told")
	if l.countRecords() != 0 {
		t.Error("the record is left")
	}
}
