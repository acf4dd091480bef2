//go:build lab

package compattest

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// builds returns the commits whose behavior is promised.
func builds() []string { return []string{"df3e961a", "02efbcd0"} }

// A recording is an archive with a name, a tab and a value on each line. Its comment has the
// lines of all builds, and a file for each build has the rest.
func recordingFile(job string) string { return "testdata/recorded/" + job + ".txtar" }

func recorded(t *testing.T, job, build string) outcome {
	archive, err := txtar.ParseFile(recordingFile(job))
	must(t, err)
	own := slices.IndexFunc(archive.Files, func(f txtar.File) bool { return f.Name == build })
	if own < 0 {
		t.Fatalf("build %s is not recorded", build)
	}
	o := outcome{}
	for line := range strings.Lines(string(archive.Comment) + string(archive.Files[own].Data)) {
		name, text, _ := strings.Cut(line, "\t")
		var value any
		must(t, json.Unmarshal([]byte(text), &value))
		o[name] = value
	}
	o.dropVarying(t, job)
	return o
}

// patterns reads the lines of a list that start with a prefix, and returns the rest of each.
// In those, * matches any text.
func patterns(t *testing.T, list, prefix string) (found []*regexp.Regexp) {
	text, err := os.ReadFile("testdata/" + list)
	must(t, err)
	for line := range strings.SplitSeq(string(text), "\n") {
		if pattern, ok := strings.CutPrefix(line, prefix); ok {
			found = append(found, regexp.MustCompile("^"+strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*")+"$"))
		}
	}
	return found
}

// dropVarying removes the values that differ between runs or machines.
func (o outcome) dropVarying(t *testing.T, job string) {
	for _, pattern := range patterns(t, "varying.txt", job+": ") {
		drop(map[string]any(o), "", pattern)
	}
}

func drop(value any, prefix string, pattern *regexp.Regexp) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			drop(item, prefix, pattern)
		}
	case map[string]any:
		for key, item := range value {
			if pattern.MatchString(prefix + key) {
				delete(value, key)
			}
			drop(item, prefix+key+" .", pattern)
		}
	}
}
