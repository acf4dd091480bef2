package secondrun_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/secondrun"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func conflicts(list ...tasks.Task) string {
	var pairs []string
	for _, c := range new(secondrun.Predictor).Predict(list).Conflicts {
		pairs = append(pairs, fmt.Sprintf("%d undoes %d", c.Later, c.Earlier))
	}
	return strings.Join(pairs, ", ")
}

func TestConflicts(t *testing.T) {
	const dir, conf = "/srv/app", "/srv/app/conf"
	content := file.Content{Path: conf, Body: "a=1\n"}
	entries := []file.Entry{{Name: "index", Body: "x"}}
	purge := file.Tree{Path: dir, Entries: entries, Purge: true}
	owned := file.Attributes{Path: dir, Owner: "app:app", Recursive: true}
	allow := func(who string) file.Line { return file.Line{Path: conf, Line: "allow " + who, Match: "^allow "} }
	script := command.Run{Name: "validate", Script: "validate " + conf}
	download := file.Download{Path: conf, URL: "https://example.com/conf", SHA256: strings.Repeat("0", 64)}
	for name, test := range map[string]struct {
		list []tasks.Task
		want string
	}{
		"a line in a whole file":            {[]tasks.Task{content, file.Line{Path: conf, Line: "b=2"}}, "1 undoes 0"},
		"a line that the file has":          {[]tasks.Task{content, file.Line{Path: conf, Line: "a=1"}}, ""},
		"a whole file after a block":        {[]tasks.Task{file.Block{Path: conf, Name: "x", Body: "b=2", Create: true}, content}, "1 undoes 0"},
		"two lines with one match":          {[]tasks.Task{allow("a"), file.Line{Path: conf, Line: "x"}, allow("b"), file.Line{Path: conf, Line: "y"}}, "2 undoes 0"},
		"two independent lines":             {[]tasks.Task{allow("a"), file.Line{Path: conf, Line: "x"}}, ""},
		"scripts that name the file":        {[]tasks.Task{allow("a"), script, allow("b"), script}, "2 undoes 0"},
		"a mode after the default":          {[]tasks.Task{content, file.Attributes{Path: conf, Mode: 0o600}}, "1 undoes 0"},
		"an owner where none is given":      {[]tasks.Task{content, file.Attributes{Path: conf, Owner: "app:app"}}, ""},
		"two owners":                        {[]tasks.Task{file.Content{Path: conf, Owner: "web:web"}, file.Attributes{Path: dir, Owner: "app:app", Recursive: true}}, "1 undoes 0"},
		"a number that may be the name":     {[]tasks.Task{file.Content{Path: conf, Owner: "33:33"}, file.Attributes{Path: conf, Owner: "web:web"}}, ""},
		"two contents with a numeric owner": {[]tasks.Task{file.Content{Path: conf, Owner: "33:33"}, file.Content{Path: conf, Owner: "33:33", Body: "x"}}, "1 undoes 0"},
		"an edit in a tree with an owner":   {[]tasks.Task{owned, allow("a")}, ""},
		"a key in a tree with an owner":     {[]tasks.Task{owned, openssl.PrivateKey{Path: dir + "/key", Owner: "app:app"}}, ""},
		"an owner that a second run gives":  {[]tasks.Task{owned, content}, ""},
		"a purged secret":                   {[]tasks.Task{file.Secret{Path: conf, Body: sh.NewSecret("correct-horse")}, purge}, "1 undoes 0"},
		"a directory in a purged tree":      {[]tasks.Task{purge, file.Directory{Path: dir + "/data"}}, "1 undoes 0"},
		"a file in a tree":                  {[]tasks.Task{file.Tree{Path: dir, Entries: entries}, content}, ""},
		"a purged download":                 {[]tasks.Task{download, purge}, "1 undoes 0"},
		"a purged key":                      {[]tasks.Task{openssl.PrivateKey{Path: dir + "/key"}, purge}, "1 undoes 0"},
		"a purged archive":                  {[]tasks.Task{archive.Extracted{Source: "/a.tgz", Into: dir + "/lib"}, purge}, "1 undoes 0"},
		"a checkout in a purged tree":       {[]tasks.Task{purge, git.Checkout{URL: "https://example.com/app.git", Path: dir + "/src", Version: "main"}}, "1 undoes 0"},
		"a file in an archive":              {[]tasks.Task{archive.Extracted{Source: "/a.tgz", Into: dir}, content}, ""},
		"a removed directory":               {[]tasks.Task{content, file.Absent{Path: dir}}, "1 undoes 0"},
		"a file that is put back":           {[]tasks.Task{content, file.Absent{Path: conf}, content}, "2 undoes 1"},
		"a line in a unit": {[]tasks.Task{
			systemd.UnitFile{Name: "app.service", Body: "[Service]\n"}, file.Line{Path: "/etc/systemd/system/app.service", Line: "Nice=1"},
		}, "1 undoes 0"},
		"a job in a purged directory": {[]tasks.Task{
			cron.Job{Name: "backup", Schedule: "@daily", Command: "true"}, file.Tree{Path: "/etc/cron.d", Entries: entries, Purge: true},
		}, "1 undoes 0"},
		"an entry before its whole file": {[]tasks.Task{hosts.Entry{Address: netip.MustParseAddr("192.0.2.1"), Names: []string{"db"}}, file.Content{Path: "/etc/hosts"}}, "1 undoes 0"},
		"two kernel parameters":          {[]tasks.Task{sysctl.Value{Key: "vm.swappiness", Value: "1"}, sysctl.Value{Key: "fs.file-max", Value: "9"}}, ""},
		"a task that is left out":        {[]tasks.Task{content, nil, file.Absent{Path: conf}}, "2 undoes 0"},
		"a panic":                        {[]tasks.Task{content, panicking{content}}, ""},
	} {
		if got := conflicts(test.list...); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

type panicking struct{ tasks.Task }

func (panicking) Effects(string) tasks.Effects { panic("no effects") }

func TestHostsWithOtherTasks(t *testing.T) {
	var p secondrun.Predictor
	content := file.Content{Path: "/conf", Body: "a\n"}
	for i, line := range []string{"b", "b", "a", "b"} {
		found := p.Predict([]tasks.Task{content, file.Line{Path: "/conf", Line: line}}).Conflicts
		if (len(found) > 0) != (line == "b") {
			t.Errorf("host %d, with the line %s: %v", i, line, found)
		}
	}
}

func TestGivesUpOnALargeFleetWhoseHostsAllDiffer(t *testing.T) {
	var p secondrun.Predictor
	found := func(host int) bool {
		list := []tasks.Task{file.Content{Path: "/conf", Body: fmt.Sprintln(host)}, file.Line{Path: "/conf", Line: "b"}}
		return len(p.Predict(list).Conflicts) > 0
	}
	hosts := 0
	for hosts < 1000 && found(hosts) {
		hosts++
	}
	if hosts < 100 || hosts == 1000 {
		t.Errorf("it gives up after %d hosts", hosts)
	}
}

// The prediction must name exactly the tasks that keep changing a real directory.
func TestAgreesWithRealRuns(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			h := taskstest.NewHost(t, taskstest.Kinds()[0], nil)
			dir := filepath.Join(h.Root, "app")
			if err := os.Mkdir(dir, 0o755); err != nil {
				t.Fatal(err)
			}
			list := randomTasks(rand.New(rand.NewPCG(seed, 0)), dir)
			run := func() (changed []int) {
				for i, task := range list {
					change, result := h.Apply(task)
					if result.Status != 0 {
						t.Fatalf("%s: %+v", task, result)
					}
					if !change.Empty() {
						changed = append(changed, i)
					}
				}
				return changed
			}
			run()
			run()
			want := run()
			var got []int
			for i := range new(secondrun.Predictor).Predict(list).Outputs {
				got = append(got, i)
			}
			slices.Sort(got)
			if !slices.Equal(got, want) {
				t.Errorf("predicted %v, but the third run changes %v of %#v", got, want, list)
			}
		})
	}
}

func randomTasks(r *rand.Rand, dir string) (list []tasks.Task) {
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	for range 2 + r.IntN(3) {
		name, line := pick("a", "b"), pick("x=1", "x=2", "y=1")
		path := filepath.Join(dir, name)
		kinds := []tasks.Task{
			file.Content{Path: path, Body: line + "\n"},
			file.Content{Path: path, Body: line + "\n", Mode: 0o600},
			file.Line{Path: path, Line: line, Create: true},
			file.Line{Path: path, Line: line, Match: "^" + line[:2], Create: true},
			file.Line{Path: path, Line: line, Absent: true},
			file.Block{Path: path, Name: "block", Body: line, Create: true},
			file.Absent{Path: path},
			file.Directory{Path: filepath.Join(dir, "data")},
			file.Tree{Path: dir, Entries: []file.Entry{{Name: name, Body: line + "\n"}}, Purge: r.IntN(2) == 0},
		}
		list = append(list, kinds[r.IntN(len(kinds))])
	}
	return list
}

func BenchmarkLinesOfOneFile(b *testing.B) {
	var list []tasks.Task
	for i := range 50 {
		list = append(list, file.Line{Path: "/conf", Line: fmt.Sprintf("key%d=1", i), Match: fmt.Sprintf("^key%d=", i)})
	}
	for b.Loop() {
		new(secondrun.Predictor).Predict(list)
	}
}
