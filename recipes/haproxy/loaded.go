package haproxy

import (
	"crypto/sha256"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// recorderPath is the program that the unit and the resource agent run after each start and reload.
const recorderPath = "/usr/local/sbin/proxy-loaded"

// loadedPaths precedes loadedFunctions. The name of the directory carries the records' version.
const loadedPaths = "proxy_config=" + configPath + " proxy_pidfile=/run/haproxy.pid proxy_records=/run/hrun-haproxy.loaded.1\n"

//go:embed loaded.sh
var loadedFunctions string

// installRecorder also records a haproxy that is already running.
func installRecorder(h *recipes.Host) {
	body := "#!/bin/sh\n# Written by hrun; changes are lost.\n\n" + loadedPaths + "\n" + loadedFunctions + "\nproxy_save \"$1\"\n"
	h.DoThen(file.Content{Path: recorderPath, Body: body, Mode: 0o755, Owner: "root:root"}, h.Handler("record haproxy's files", record{}))
}

type record struct{}

// Do cannot fail: without a record, the files' times still tell.
func (record) Do() sh.Script   { return recorderPath + " || :" }
func (record) Paid() sh.Script { return "" }

// Housekeeping is true; see [program.IsHousekeeping].
func (record) Housekeeping() bool { return true }

// current is in sync if haproxy runs with its present files, or does not run; see package [loaded].
type current struct {
	Digests map[string]string // of the files that the role writes, by path
	Pending sh.Script
}

var (
	_ tasks.Questioner = current{}
	_ tasks.Sampler    = current{}
)

func (p Proxy) current(body string, reload *recipes.Handler) current {
	digest := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	digests := map[string]string{configPath: digest(body)}
	for name, c := range p.Certificates {
		digests[certificatePath(name)] = digest(c.pem())
	}
	for name, text := range p.Files {
		digests[filePath(name)] = digest(text)
	}
	return current{digests, loaded.Pending(program.Marker{Name: reload.Name, Action: reload.Action})}
}

func (current) String() string { return loaded.ProxyTask }

// Probe prints the loaded and the present digests, or nothing.
func (c current) Probe() sh.Script {
	return loadedPaths + sh.Script(loadedFunctions) + c.Pending + " || { " + compareFiles + "; }"
}

// compareFiles ends with the line "unrecorded" if a start or a reload has bypassed the recorder.
// If the PID file is missing or wrong, a recorded worker tells its master.
const compareFiles sh.Script = `proxy_parent=
set +f
proxy_worker || for proxy_record in "$proxy_records"/*; do
	proxy_id=${proxy_record##*/}
	{ read -r proxy_stat <"/proc/${proxy_id%%.*}/stat"; } 2>/dev/null || continue
	set -- $proxy_stat
	[ "$1.${22}" != "$proxy_id" ] || proxy_parent=$4 proxy_pidfile=/dev/stdin
done
proxy_record=
proxy_compare <<MASTER &&
$proxy_parent
MASTER
if [ -n "$proxy_record" ] && [ ! -s "$proxy_record" ] && [ -d "$proxy_records" ]; then echo unrecorded; fi`

// Question implements [tasks.Questioner].
func (c current) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Answer: c.Probe()}
}

// Effects are none, because the task only notifies.
func (current) Effects(string) tasks.Effects { return tasks.Effects{} }

// Plan leaves a file that is about to be written to its own task.
func (c current) Plan(got string) (change tasks.Change, err error) {
	before, after, found := strings.Cut(got, "\nnow\n")
	if got != "" && !found {
		return change, fmt.Errorf("the probe printed %q, want two lists of digests", got)
	}
	read, present := parseDigests(before), parseDigests(after)
	all := maps.Clone(read)
	maps.Copy(all, present)
	for _, path := range slices.Sorted(maps.Keys(all)) {
		want, managed := c.Digests[path]
		if read[path] != present[path] && (!managed || want == present[path]) {
			change.Add(loaded.File(path))
		}
	}
	if change.Empty() && strings.HasSuffix(got, "\nunrecorded\n") {
		change.Warning = warning.UncheckedDaemon.Label("there is no record of the files that haproxy has loaded, so hrun can compare only their times, " +
			"which do not show every change. To get one, run: systemctl reload haproxy")
	}
	return change, nil
}

func parseDigests(text string) map[string]string {
	digests := map[string]string{}
	for line := range strings.SplitSeq(text, "\n") {
		if digest, path, found := strings.Cut(line, "  "); found {
			digests[path] = digest
		}
	}
	return digests
}

// Sample simulates a host on which haproxy does not run.
func (current) Sample() (before, after string) { return "", "" }
