//go:build lab

package compattest

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestLabSameAsEarlierBuilds(t *testing.T) {
	testenv.NeedListed(t, "root", "jq", "ansible")
	bin, all := compile(t, clone), jobs(t)
	recordings, err := filepath.Glob(recordingFile("*/*"))
	if len(recordings) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	for _, path := range recordings {
		name := strings.TrimSuffix(strings.TrimPrefix(path, "testdata/recorded/"), ".txtar")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if all[name] == nil {
				t.Fatal("the job of this recording is gone")
			}
			got := all[name].run(t, bin)
			got.dropVarying(t, name)
			for _, build := range builds() {
				expectSame(t, name, build, got)
			}
		})
	}
}

func expectSame(t *testing.T, job, build string, got outcome) {
	want := recorded(t, job, build)
	if got["input"] != want["input"] {
		t.Fatalf("it was edited; record it again with: go test -tags lab,soak -run TestSoakEarlierBuilds/%s -update", job)
	}
	found := differences(want, got)
	for _, correction := range patterns(t, "corrected.txt", build+" *: ") {
		found = without(found, correction)
	}
	for _, correction := range patterns(t, "corrected.txt", build+" "+job+": ") {
		before := len(found)
		found = without(found, correction)
		if len(found) == before {
			t.Errorf("corrected.txt lists %s for %s, but nothing differs there", correction, build)
		}
	}
	for _, d := range found {
		t.Errorf("%s %s: %s\nwas %s\n is %s", build, job, d.name, encode(d.was), encode(d.is))
	}
}

func without(found []difference, names *regexp.Regexp) []difference {
	return slices.DeleteFunc(found, func(d difference) bool { return names.MatchString(d.name) })
}
