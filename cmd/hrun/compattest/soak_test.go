//go:build lab && soak

package compattest

import (
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

var update = flag.Bool("update", false, "write the recordings")

// The builds come from the clone's history.
func TestSoakEarlierBuilds(t *testing.T) {
	testenv.NeedListed(t, "root", "jq", "ansible")
	bins := map[string]string{}
	for _, build := range builds() {
		bins[build] = compile(t, checkOut(t, build))
	}
	for name, job := range jobs(t) {
		if _, err := os.Stat(recordingFile(name)); err != nil && !*update {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := map[string]outcome{}
			for build, bin := range bins {
				got[build] = job.run(t, bin)
				got[build].dropVarying(t, name)
			}
			if *update {
				record(t, name, got)
			}
			for build := range got {
				found := differences(recorded(t, name, build), got[build])
				for _, correction := range patterns(t, "corrected.txt", build+" "+name+": ") { // a wrong result may come from a race
					found = without(found, correction)
				}
				for _, d := range found {
					t.Errorf("%s: %s\nrecorded %s\n%s %s", name, d.name, encode(d.was), build, encode(d.is))
				}
			}
		})
	}
}

func checkOut(t *testing.T, commit string) string {
	dir := t.TempDir()
	const script = `git -c 'safe.directory=*' -C "$1" archive "$2" | tar -xC "$3"`
	out, err := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", clone, commit, dir).CombinedOutput()
	if err != nil {
		t.Fatalf("checking out %s: %v\n%s", commit, err, out)
	}
	return dir
}

func record(t *testing.T, job string, outcomes map[string]outcome) {
	var archive txtar.Archive
	for i, build := range builds() {
		own := txtar.File{Name: build}
		for _, name := range slices.Sorted(maps.Keys(outcomes[build])) {
			value := encode(outcomes[build][name])
			line := name + "\t" + value + "\n"
			switch {
			case slices.ContainsFunc(builds(), func(other string) bool { return encode(outcomes[other][name]) != value }):
				own.Data = append(own.Data, line...)
			case i == 0:
				archive.Comment = append(archive.Comment, line...)
			}
		}
		archive.Files = append(archive.Files, own)
	}
	must(t, os.MkdirAll(filepath.Dir(recordingFile(job)), 0o755))
	must(t, os.WriteFile(recordingFile(job), txtar.Format(&archive), 0o644))
}
