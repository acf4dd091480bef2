package buildwrites

import (
	"crypto/rand"
	"os"
	"slices"
	"strings"
	"testing"
)

// recipe writes one file in each build.
type recipe struct {
	Guard
	t       *testing.T
	path    string
	content func() string
	hosts   Hosts // they name the file, and have none of its words
}

func never(string) bool { return false }

// start makes the running build, and returns what that has written.
func start(t *testing.T, content func() string) (*recipe, string) {
	dir := t.TempDir()
	r := &recipe{t: t, path: dir + "/file", content: content}
	r.hosts = Hosts{Have: never, Name: func(string) bool { return true }}
	r.build()
	r.Keep(func() []string { return []string{dir} })
	return r, r.text()
}

func (r *recipe) build() { r.Build(func() { r.write(r.content()) }) }

func (r *recipe) write(text string) {
	err := os.WriteFile(r.path, []byte(text), 0o600)
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *recipe) text() string { return string(read(r.path)) }

func (r *recipe) expect(text string, left ...string) {
	r.t.Helper()
	var got []string
	_, lost := r.Restore(r.hosts, r.build)
	for _, f := range lost {
		got = append(got, f.Path)
	}
	if !slices.Equal(got, left) || r.text() != text {
		r.t.Errorf("the file has %.40q, want %.40q; left: %q", r.text(), text, got)
	}
}

func TestRandomValueIsRestored(t *testing.T) {
	r, first := start(t, rand.Text)
	for range 2 {
		r.build()
		r.expect(first)
		r.NoteChange()
	}
	if r.FoundNothing() {
		t.Error("the file was not found")
	}
}

func TestChangeBetweenBuildsStays(t *testing.T) {
	r, _ := start(t, rand.Text)
	r.build()
	r.write("edited")
	r.expect("edited")
}

func TestLogKeepsItsLines(t *testing.T) {
	log := ""
	r, _ := start(t, func() string { log += "line\n"; return log })
	r.build()
	r.expect("line\nline\n")
}

func TestNewInputStays(t *testing.T) {
	version := "1"
	r, _ := start(t, func() string { return "version=" + version })
	version = "2"
	r.NoteChange()
	r.build()
	r.expect("version=2")
}

func TestNewInputBesideARandomValueIsReported(t *testing.T) {
	version := "1"
	r, _ := start(t, func() string { return "version=" + version + " id=" + rand.Text() })
	version = "2"
	r.NoteChange()
	r.build()
	if _, left := r.Restore(r.hosts, r.build); len(left) != 1 || !strings.HasPrefix(r.text(), "version=2") {
		t.Errorf("the file has %q; left: %q", r.text(), left)
	}
}

func TestDatabaseIsLeftAlone(t *testing.T) {
	r, first := start(t, func() string { return (rand.Text() + strings.Repeat("\x00", 4096))[:4096] })
	r.build()
	if _, left := r.Restore(r.hosts, r.build); len(left) != 1 || r.text() == first {
		t.Errorf("the file was restored; left: %q", left)
	}
}

func TestPinnedFileOutlastsItsBuild(t *testing.T) {
	for _, hostsHave := range []bool{false, true} {
		r, first := start(t, rand.Text)
		r.build()
		want := map[bool]string{false: r.text(), true: first}[hostsHave]
		r.Pin(Hosts{Have: func(word string) bool { return hostsHave && word == first }})
		r.Keep(func() []string { return []string{r.path} })
		r.build()
		r.expect(want)
	}
}

func TestFileThatNoHostDependsOnStays(t *testing.T) {
	r, first := start(t, rand.Text)
	r.hosts.Name = never
	r.build()
	r.expect(r.text())
	r.hosts.Have = func(word string) bool { return word == first }
	r.expect(first)
}

func TestStateThatABuildHasReadStays(t *testing.T) {
	r, _ := start(t, rand.Text)
	r.content = func() string { return rand.Text() + " follows " + r.text() }
	r.build()
	r.expect(r.text(), r.path)
}

func TestRemovedEntryDoesNotComeBack(t *testing.T) {
	users := " alice bob"
	r, _ := start(t, func() string { return rand.Text() + users })
	users = " alice"
	r.NoteChange()
	r.build()
	if _, left := r.Restore(r.hosts, r.build); len(left) != 1 || strings.Contains(r.text(), "bob") {
		t.Errorf("the file has %q; left: %q", r.text(), left)
	}
}

// A time in seconds, or a status that follows a result.
func TestSteadyValueStaysAndIsReported(t *testing.T) {
	for _, pins := range []bool{false, true} {
		value := "pending"
		r, _ := start(t, func() string { return value })
		r.hosts.Have = func(word string) bool { return word == "pending" }
		value = "deployed"
		r.build()
		if pins {
			r.Pin(r.hosts)
			r.Keep(func() []string { return nil })
		} else {
			r.NoteChange()
		}
		r.expect("deployed", r.path)
	}
}

func TestUnusedFileIsReportedAtTheEndIfItVaries(t *testing.T) {
	for _, varies := range []bool{false, true} {
		version := "1"
		r, first := start(t, func() string { return version + map[bool]string{true: rand.Text()}[varies] })
		r.hosts = Hosts{Have: never, Name: never, Final: true}
		version = "2"
		r.NoteChange()
		r.build()
		if _, left := r.Restore(r.hosts, r.build); (len(left) > 0) != varies || r.text() == first {
			t.Errorf("the file has %q; left: %q", r.text(), left)
		}
	}
}
