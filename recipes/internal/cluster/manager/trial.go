package manager

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Trial tests a part of a new cluster on a node that still belongs to the old one.
type Trial struct {
	Subject string    // such as "haproxy's configuration"
	Needs   []string  // programs that the new cluster's packages install
	Script  sh.Script // changes nothing; if it fails, it prints why
	Remedy  string
}

// Staged returns a script that writes files, by their paths below dir, to a temporary
// copy of that directory, and calls a verifier with the main one.
func Staged(dir, main string, files map[string]string, verifier sh.Script) sh.Script {
	lines := []sh.Script{`copy=$(mktemp -d) || exit
trap 'rm -rf "$copy"' EXIT
trap 'exit 1' HUP INT TERM`}
	var dirs []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if sub := path.Dir(name); !slices.Contains(dirs, sub) {
			dirs = append(dirs, sub)
			lines = append(lines, `mkdir -p "$copy"/`+sh.Word(sub)+" || exit")
		}
		filter := sh.Script("cat")
		if len(files) > 1 && strings.Contains(files[name], dir) { // they refer to each other
			filter = `sed -E "s#(^|[^A-Za-z0-9_./-])` + sh.Script(dir) + `([^A-Za-z0-9_.-]|\$)#\\1$copy\\2#g"`
		}
		lines = append(lines, sh.Feed([]byte(files[name]), filter+` >"$copy"/`+sh.Word(name))+" || exit")
	}
	// The links come last, so that nothing is written through them.
	lines = append(lines, "set +f; dir="+sh.Word(dir), sh.Cmd("set", append([]string{"--"}, dirs...)...), `for sub; do
	for kept in "$dir/$sub"/*; do
		[ ! -e "$kept" ] || [ -e "$copy/$sub/${kept##*/}" ] || ln -s "$kept" "$copy/$sub/" || exit
	done
done
said=$(`+verifier+` "$copy"/`+sh.Word(main)+` 2>&1) && exit
printf '%s\n' "$said" | sed "s#$copy#$dir#g"
exit 1`)
	var script sh.Script
	for _, line := range lines {
		script += line + "\n"
	}
	return script
}

// ProxyTrial runs haproxy's check on its configuration, with the certificates and other files.
func ProxyTrial(p haproxy.Proxy) Trial {
	const dir, main = "/etc/haproxy", "haproxy.cfg"
	text, _ := p.Text() // the proxy's role reports both errors
	var h recipes.Host
	_ = p.On(&h)
	files := map[string]string{main: text}
	add := func(at, body string) {
		if name, below := strings.CutPrefix(at, dir+"/"); below {
			files[name] = body
		}
	}
	for _, w := range h.Work {
		switch f := w.Task.(type) {
		case file.Content:
			add(f.Path, f.Body)
		case file.Secret:
			add(f.Path, f.Body.Reveal())
		}
	}
	return Trial{Subject: "haproxy's configuration", Needs: []string{"haproxy"}, Script: Staged(dir, main, files, verify.HAProxy())}
}

// KeepalivedTrial runs keepalived's check. It would miss hrun's own scripts, which are not
// installed yet.
func KeepalivedTrial(text string, needs ...string) Trial {
	for _, own := range Keepalived.footprint().files {
		text = strings.NewReplacer(`script "`+own+`"`, `script "/bin/true"`, `script "`+own+" ", `script "/bin/true `,
			`notify "`+own+`"`, `notify "/bin/true"`).Replace(text)
	}
	dir, main := path.Split(Keepalived.config())
	return Trial{
		Subject: "keepalived's configuration", Needs: append([]string{"keepalived"}, needs...),
		Script: Staged(path.Clean(dir), main, map[string]string{main: text}, verify.Keepalived()),
	}
}

// rehearsal is the task that runs trials.
type rehearsal struct {
	Name      string
	Trials    []Trial
	Unless    sh.Script     // succeeds if the node has moved already
	Installed bool          // a missing program is an error, not a reason to skip a trial
	Faults    health.Faults // that are known already
}

var _ tasks.Sampler = rehearsal{}

func (r rehearsal) String() string { return r.Name }

// tidy drops what haproxy and corosync print besides the error, including the process
// and the time, which differ between two probes.
const tidy sh.Script = `-e '/^\[NOTICE\]/d' -e 's/^\(\[[A-Z]*\]\) *([0-9]*) *:/\1/' -e 's/^[A-Z][a-z][a-z] *[0-9]* [0-9:.]* //' -e '/^notice /d' -e '/^info /d'`

// Probe prints "N lacks PROGRAM", or lines of "N fails TEXT", for each trial that does not pass.
func (r rehearsal) Probe() sh.Script {
	script := sh.Script(`has() { for program; do [ -x "$(command -v "$program")" ] || return; done; }` + "\n")
	if r.Unless != "" {
		script += "if " + r.Unless + "; then exit 0; fi\n"
	}
	for i, t := range r.Trials {
		n := sh.Script(strconv.Itoa(i))
		script += "if ! " + sh.Cmd("has", t.Needs...) + `; then echo "` + n + ` lacks $program"
elif ! said=$(
exec 2>&1
` + t.Script + `
); then printf '%s\n' "$said" | sed ` + tidy + ` -e 's/^/` + n + ` fails /'; echo '` + n + ` fails'
fi
`
	}
	return script
}

// Plan changes nothing.
func (r rehearsal) Plan(got string) (c tasks.Change, err error) {
	said := make([][]string, len(r.Trials))
	var lacks []string
	for line := range strings.Lines(got) {
		fields := strings.Fields(line)
		if len(fields) < 2 {
			return c, fmt.Errorf("the probe printed %q", line)
		}
		switch i, err := strconv.Atoi(fields[0]); {
		case err != nil || i < 0 || i >= len(said):
			return c, fmt.Errorf("the probe printed %q", line)
		case fields[1] == "lacks":
			lacks = append(lacks, fields[2:]...)
		default:
			said[i] = append(said[i], strings.Join(fields[2:], " "))
		}
	}
	faults := slices.Clone(r.Faults)
	for i, t := range r.Trials {
		if said[i] != nil {
			faults.Add(t.Subject+" would fail: "+strings.TrimSpace(strings.Join(said[i], " ")), t.Remedy)
		}
	}
	if missing := strings.Join(lacks, ", "); missing != "" && r.Installed {
		faults.Add("the packages have not installed "+missing, "")
	} else if missing != "" {
		c.Found = "not installed yet: " + missing
	}
	return c, faults.Err()
}

// Sample simulates a node that passes.
func (rehearsal) Sample() (before, after string) { return "", "" }
