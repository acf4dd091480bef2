package recordscript_test

import (
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A first run ends with one more round trip, which only stores what the playbook describes.
func TestRecordAddsNoRoundTrip(t *testing.T) {
	t.Parallel()
	trips := map[string]int{}
	for _, variables := range []string{"hrun_record=false", "hrun_record=shop"} {
		l := newLab(t)
		l.variables = variables
		l.sh(oldFiles)
		trips[variables] = l.apply(l.playbook(everyKind)).Hosts["a"].Trips
		batches := strings.Split(l.sent.String(), "_m done\n")
		if last := batches[len(batches)-2]; strings.Contains(last, "claims") && !strings.Contains(last, "_rec_") {
			trips[variables]--
		}
		mentioned := strings.Contains(l.sent.String(), "_rec_")
		if on := variables == "hrun_record=shop"; mentioned != on || on && l.lastLog().Project != "shop" {
			t.Errorf("with %q, the scripts mention the record: %t", variables, mentioned)
		}
	}
	if trips["hrun_record=shop"] != trips["hrun_record=false"] {
		t.Errorf("round trips: %v", trips)
	}
}

func TestRecordIsOffByDefault(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.variables = ""
	l.sh(oldFiles)
	l.apply(l.recipe())
	if sent := l.sent.String(); strings.Contains(sent, "_rec_") || l.record().Dir != "" {
		t.Error("the scripts write a record")
	}
}

func TestOnlyAChangeWritesALog(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(oldFiles)
	_, err := l.run(true, l.recipe())
	must(t, err)
	if dir := l.record().Dir; dir != "" {
		t.Errorf("a check has created %s", dir)
	}
	l.apply(l.playbook(`  tasks:
  - {command: "true", changed_when: false}
  - file: {path: "{{ dir }}", state: directory}
`))
	if logs := l.record().Logs; len(logs) > 0 {
		t.Errorf("logs: %+v", logs)
	}
}

// fullDisk has stat(1) report that many KiB as free.
func fullDisk(l *lab, free string) {
	l.prelude = "hrun_tools=" + l.state + ".tools:"
	l.sh(`mkdir ../state.tools && cat >../state.tools/stat <<'END'
#!/bin/sh
[ "$1" != -f ] || exec echo ` + free + ` 1024 0 0
exec /usr/bin/stat "$@"
END
printf '#!/bin/sh\necho $PPID boot\n' >../state.tools/hrun-self && chmod +x ../state.tools/*`)
}

var troubles = map[string]struct {
	setUp   func(*lab)
	warning string
}{
	"a file":      {func(l *lab) { l.sh(`mkdir ../state && touch "$record"`) }, "is not a private directory"},
	"a link":      {func(l *lab) { l.sh(`mkdir -m 700 ../state ../other && ln -s ../other "$record"`) }, "is not a private directory"},
	"not private": {func(l *lab) { l.sh(`mkdir -p -m 770 "$record"`) }, "is not a private directory"},
	"full":        {func(l *lab) { fullDisk(l, "1000") }, "its disk is almost full"},
	"almost full": {func(l *lab) { fullDisk(l, "100000") }, "too little room for copies"},
	"size limit":  {func(l *lab) { l.prelude = "ulimit -f 1000" }, "limit on the size of files"},
	"no copy": {func(l *lab) {
		l.prelude = `cp() { [ "$1" != -a ] && command cp "$@"; }`
	}, "a file cannot be copied"},
	"no log": {func(l *lab) {
		l.options.Run.ID = "run"
		l.sh(`mkdir -p -m 700 "$record" && mkdir -p "$record/000001-run/log"`)
	}, "log"},
}

func TestRecordIsAdvisory(t *testing.T) {
	t.Parallel()
	for name, trouble := range troubles {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			l.sh(oldFiles)
			trouble.setUp(l)
			result, err := l.run(false, l.recipe())
			must(t, err)
			if got := result.Hosts["a"].Changed; got != 7 {
				t.Errorf("%d changes, want 7", got)
			}
			if w := result.Warnings; len(w) != 1 || !strings.Contains(w[0], trouble.warning) {
				t.Errorf("warnings %q, want one with %q", w, trouble.warning)
			}
			l.sh(`[ -z "$(find ../other -type f 2>/dev/null)" ] && [ -z "$(find "$record" -path '*/kept/*' 2>/dev/null)" ]`)
		})
	}
}

func TestRequiredRecordStopsTheChange(t *testing.T) {
	t.Parallel()
	for name, trouble := range troubles {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			l.sh(oldFiles)
			trouble.setUp(l)
			l.options.Required = true
			before := l.snapshot()
			_, err := l.run(false, l.recipe())
			if err == nil || !strings.Contains(err.Error(), "cannot be recorded") {
				t.Errorf("error: %v", err)
			}
			if !maps.Equal(before, l.snapshot()) {
				t.Error("the host has changed")
			}
		})
	}
}

func TestDamagedRecordIsStillWritten(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(oldFiles)
	l.apply(l.recipe())
	l.sh(`printf 'after\tfile\t$(touch evaluated)\t.\n\0\0\0before\tcut' >>"$(echo "$record"/*/log)" && echo again >etc/one`)
	result, err := l.run(false, l.recipe())
	must(t, err)
	if w := result.Warnings; len(w) != 1 || !strings.Contains(w[0], "is damaged") || result.Hosts["a"].Changed != 1 {
		t.Errorf("warnings %q, %d changes", w, result.Hosts["a"].Changed)
	}
	l.sh(`grep -q again "$record"/000002-*/kept/*`)
}

func TestReplacedContentIsPrivate(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.prelude = "umask 000"
	l.sh(oldFiles)
	l.apply(l.playbook(`  vars: {db_password: open sesame}
  tasks:
  - {name: "set {{ db_password }}", copy: {dest: "{{ dir }}/etc/one", content: "{{ db_password }}"}}
  - {copy: {dest: "{{ dir }}/etc/two", content: hidden}, no_log: true}
  - copy: {dest: "{{ dir }}/etc/lines", content: plain}
`))
	info, err := os.Stat(l.record().Dir)
	must(t, err)
	if info.Mode().Perm() != 0o700 {
		t.Errorf("the record has mode %v", info.Mode())
	}
	l.sh(`! grep -r 'open sesame' "$record"`)
	for i, c := range l.lastLog().Changes {
		if c.Sensitive != (i < 2) {
			t.Errorf("%+v", c)
		}
	}
}

func TestOldRunsAreDroppedButOwnershipStays(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh("echo old >foreign")
	write := func(body string, names ...string) work {
		return func(h *recipes.Host) {
			for _, name := range names {
				h.Do(file.Content{Path: l.path(name), Body: body, Mode: 0o644})
			}
		}
	}
	l.options.Run = hostrecord.Run{ID: "first", Time: time.Now().Add(-hostrecord.MaxAge - time.Hour), Person: "ann@desk"}
	l.apply(write("one", "own", "foreign"))
	l.options.Run = hostrecord.Run{}
	_, err := l.run(true, write("one", "own"))
	must(t, err)
	if l.lastLog().Dropped {
		t.Error("a check has dropped copies")
	}
	l.apply(write("one", "own"))
	if log := l.lastLog(); log.ID != "first" || !log.Dropped {
		t.Errorf("a run without changes has left %+v", log)
	}
	l.apply(write("two", "other"))
	r := l.record()
	own, foreign := r.Paths[l.path("own")], r.Paths[l.path("foreign")]
	if len(r.Logs) != 1 || !own.Created || foreign.Created || foreign.Run.Person != "ann@desk" || !foreign.Left.Same(l.stateOf(l.path("foreign"))) {
		t.Errorf("%+v", r)
	}
	l.sh(`set -- "$record"/[0-9]*; [ $# = 2 ] && [ -f "$record"/000001.index ] && [ -d "$2" ]`)
}

// The state directory is on a file system of its own, and so is the spare one.
func TestRecordOnAFullDisk(t *testing.T) {
	testenv.NeedNamespaces(t)
	t.Parallel()
	l := newLab(t)
	l.sh(oldFiles + "\nmkdir ../state")
	l.shell = []string{"unshare", "--mount", "--map-root-user", "sh", "-c",
		`mount -t tmpfs none /run && mount -t tmpfs -o size=16k none "$1" && { cat /dev/zero >"$1/full" 2>/dev/null; exec sh; }`, "sh", l.state}
	result, err := l.run(false, l.recipe())
	must(t, err)
	const want = "the host record is incomplete, so this run cannot be undone in full: the state directory is full or read-only"
	if got := result.Hosts["a"].Changed; got != 7 || !strings.Contains(strings.Join(result.Warnings, "\n"), want) {
		t.Errorf("%d changes, warnings %q", got, result.Warnings)
	}
}
