package ship

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

func directory(t *testing.T, files fstest.MapFS) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func app(edit func(*Service)) Service {
	s := Service{
		Name: "app", Command: []string{"/bin/sh", "run"}, Files: map[string]string{"run": "sleep 9"},
		Environment: map[string]string{"A": "1"}, SecretEnvironment: map[string]sh.Secret{"KEY": sh.NewSecret("jelly fish")},
	}
	edit(&s)
	return s
}

func asItIs(*Service) {}

// hostWith returns the work for a host whose survey prints the text.
func hostWith(printed string, s Service) (*recipes.Host, error) {
	return recipestest.HostKnowing("web1", map[string]string{"shipped releases of app": "machine x86_64\n" + printed}, s)
}

func tasksOf[T any](t *testing.T, printed string, s Service) (all []T) {
	t.Helper()
	h, err := hostWith(printed, s)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range h.Work {
		if task, ok := w.Task.(T); ok {
			all = append(all, task)
		}
	}
	return all
}

func nameOn(t *testing.T, printed string, s Service) string {
	t.Helper()
	return strings.Split(tasksOf[file.Link](t, printed, s)[0].Target, "/")[1]
}

// healthyOnes returns what the survey prints of releases in the history.
func healthyOnes(names ...string) string {
	printed := "history " + historyHeader
	for _, name := range names {
		printed += fmt.Sprintf("history %s\nrelease %[1]s\nunit # %[1]s\n", name)
	}
	return printed
}

func TestNameDependsOnAllButSecrets(t *testing.T) {
	name := nameOn(t, "", app(asItIs))
	for what, edit := range map[string]func(*Service){
		"file":          func(s *Service) { s.Files["run"] = "sleep 8" },
		"environment":   func(s *Service) { s.Environment["A"] = "2" },
		"unit":          func(s *Service) { s.Unit = "MemoryMax=1G" },
		"argument":      func(s *Service) { s.Command = append(s.Command, "") },
		"secret's name": func(s *Service) { s.SecretEnvironment["MORE"] = sh.Secret{} },
	} {
		if nameOn(t, "", app(edit)) == name {
			t.Errorf("another %s gives the same name", what)
		}
	}
	rotated := app(func(s *Service) { s.SecretEnvironment["KEY"] = sh.NewSecret("another") })
	for printed, want := range map[string]string{
		"":                           name,
		healthyOnes(name) + "same\n": name,
		healthyOnes(name):            strings.TrimSuffix(name, "1") + "2",
	} {
		if got := nameOn(t, printed, rotated); got != want {
			t.Errorf("the name is %s, want %s on a host with\n%s", got, want, printed)
		}
	}
}

func TestOnlyHealthyReleasesAreKeptAndReturnedTo(t *testing.T) {
	const latest, older, oldest, failed = "cccccccccccc-1", "aaaaaaaaaaaa-2", "bbbbbbbbbbbb-1", "ffffffffffff-1"
	printed := healthyOnes(latest, older, oldest) + "release " + failed + "\nunit # failed\nrelease 2024-01\n"
	for release, want := range map[string][]string{"": {older, oldest, failed}, "bbbbbbbbbbbb": {older, failed}} {
		s := app(func(s *Service) { s.Keep, s.Release = 2, release })
		var removed []string
		for _, task := range tasksOf[file.Absent](t, printed, s) {
			removed = append(removed, strings.TrimPrefix(task.Path, "/opt/app/releases/"))
		}
		if !slices.Equal(removed, want) {
			t.Errorf("release %q removes %q, want %q", release, removed, want)
		}
		if units := tasksOf[systemd.UnitFile](t, printed, s); len(units) != 2 || units[1].Body != "# "+latest+"\n" {
			t.Errorf("release %q does not roll back to the latest one: %v", release, units)
		}
	}
}

func TestRefusals(t *testing.T) {
	dir := directory(t, fstest.MapFS{"run": {Data: []byte("text")}})
	secret := func(value string) func(*Service) {
		return func(s *Service) { s.SecretEnvironment["KEY"] = sh.NewSecret("jelly" + value) }
	}
	for _, c := range []struct {
		want, printed string
		edit          func(*Service)
	}{
		{"must start with a letter", "", func(s *Service) { s.Name = "../etc" }},
		{"nothing to ship", "", func(s *Service) { s.Files = nil }},
		{"not both", "", func(s *Service) { s.Package, s.Binary = dir, dir }},
		{"at least 2", "", func(s *Service) { s.Keep = 1 }},
		{"no executable file app", "", func(s *Service) { s.Command = nil }},
		{"without spaces", "", func(s *Service) { s.Command = []string{"app --serve"} }},
		{"two files called run", "", func(s *Service) { s.Directory = dir }},
		{"holds the secrets of hrun", "", func(s *Service) { s.Directory = directory(t, fstest.MapFS{"deploy/.hrun/secrets/ca": {}}) }},
		{"empty EnvironmentFile=", "", func(s *Service) { s.Unit = "EnvironmentFile=\nEnvironmentFile=/etc/app" }},
		{"must be UTF-8", "", func(s *Service) { s.Files["caf\xe9"] = "" }},
		{"not a clean relative path", "", func(s *Service) { s.Files["../unit"] = "" }},
		{"neither a program for Linux", "", func(s *Service) { s.Binary = dir + "/run" }},
		{"cannot build for", "machine vax\n", func(s *Service) { s.Package = dir }},
		{"not a valid name", "", func(s *Service) { s.Environment["A=B"] = "" }},
		{"KEY is in both", "", func(s *Service) { s.Environment["KEY"] = "" }},
		{notText, "", secret("\xff")},
		{notText, "", secret("\x00")},
		{notText, "", secret("\r")},
		{notText, "", secret("\uffff")},
		{"128 KiB", "", secret(strings.Repeat("x", 128<<10))},
		{"A in Environment contains a secret", "", func(s *Service) { s.Environment["A"] = "postgres://a:jelly%20fish@db" }},
		{"Command contains a secret", "", func(s *Service) { s.Command = append(s.Command, "--key=jelly fish") }},
		{"what a secret prints", "", func(s *Service) { s.Files["run"] = fmt.Sprint(s.SecretEnvironment) }},
		{"it has aaaaaaaaaaaa-1", healthyOnes("aaaaaaaaaaaa-1"), func(s *Service) { s.Release = "aaaaaaaaaaaa-2" }},
		{"this version of hrun can read", "history # format 2\n", asItIs},
	} {
		_, err := hostWith(c.printed, app(c.edit))
		if text := fmt.Sprint(err); !strings.Contains(text, c.want) || strings.Contains(text, "jelly") {
			t.Errorf("got %.300s, want %q and no secret", text, c.want)
		}
	}
}

func TestDirectoryWithALargeFile(t *testing.T) {
	with := func(text string) Service {
		dir := directory(t, fstest.MapFS{"lib/big": {Data: []byte(strings.Repeat(text, 1<<20))}, "app": {Mode: 0o700}})
		return Service{Name: "app", Directory: dir}
	}
	s := with("ab")
	want := []file.Entry{{Name: "app", Mode: 0o755}, {Name: "lib", Mode: os.ModeDir}}
	if got := tasksOf[file.Tree](t, "", s)[0].Entries; !slices.Equal(got, want) {
		t.Errorf("the tree has %v, want %v", got, want)
	}
	if got := tasksOf[upload](t, "", s); len(got) != 1 || !strings.HasSuffix(got[0].String(), "/files/lib/big") {
		t.Errorf("the uploads are %v", got)
	}
	if nameOn(t, "", s) == nameOn(t, "", with("ba")) {
		t.Error("the name does not depend on the large file")
	}
}

func TestOnlyALargeReleaseIsLeftOutOfTheRecord(t *testing.T) {
	for count, want := range map[int]bool{hostrecord.MaxTreePaths: false, hostrecord.MaxTreePaths + 1: true} {
		s := app(func(s *Service) {
			for i := range count - len(s.Files) {
				s.Files[fmt.Sprint(i)] = ""
			}
		})
		tree := tasksOf[file.Tree](t, "", s)[0]
		if got := effect.Has(tree.Effects(""), effect.Disposable); got != want {
			t.Errorf("with %d files, left out is %t", count, got)
		}
	}
}

func TestExistingAccountKeepsItsShell(t *testing.T) {
	_, existing := user.User{Name: "app", Shell: "/bin/bash", Home: "/home/app"}.Sample()
	c, err := account{Name: "app"}.Plan(existing)
	if err != nil || !c.Empty() {
		t.Errorf("planned %v, %v", c.Steps, err)
	}
}

func TestCurlIsExpectedOnlyWhereItIsMissing(t *testing.T) {
	s := app(func(s *Service) { s.Health = condition.HTTP{URL: "http://127.0.0.1/"} })
	for printed, want := range map[string]int{"": 0, "no-curl\n": 1} {
		if got := tasksOf[expect.That](t, printed, s); len(got) != want {
			t.Errorf("a host with %q has the expectations %v", printed, got)
		}
	}
}

func TestUnitRunsTheMigrationOfItsOwnRelease(t *testing.T) {
	s := app(func(s *Service) { s.Unit = "ExecStartPre=/opt/app/current/run /opt/other/current/x" })
	want := "ExecStartPre=/opt/app/releases/" + nameOn(t, "", s) + "/files/run /opt/other/current/x\n"
	if got := tasksOf[systemd.UnitFile](t, "", s)[0].Body; !strings.HasSuffix(got, want) {
		t.Errorf("the unit does not end with %q:\n%s", want, got)
	}
}

func TestReleaseOfOneLargeFileIsNoEmptyDirectory(t *testing.T) {
	dir := directory(t, fstest.MapFS{"app": {Data: make([]byte, 2<<20), Mode: 0o700}})
	if tasksOf[file.Tree](t, "", Service{Name: "app", Directory: dir})[0].Entries == nil {
		t.Error("the run would warn that the tree has no entries")
	}
}
