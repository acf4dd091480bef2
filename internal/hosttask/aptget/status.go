package aptget

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// listed prints "package|NAME|ARCHITECTURE|STATE|VERSION|SELECTION" for the packages in $@ and
// for dpkg, whose architecture is the host's. "automatic|NAME|ARCHITECTURE" marks a package
// that was only installed as a dependency. "updated|TIME" is about the package lists.
const listed sh.Script = `{ dpkg-query -W -f 'package|${Package}|${Architecture}|${db:Status-Status}|${Version}|${db:Status-Want}\n' -- dpkg "$@" 2>/dev/null ||
	[ $? = 1 ] || { echo 'dpkg-query failed: apt needs Debian or a derivative, with an intact package database' >&2; false; }; } &&
if [ -s /var/lib/apt/extended_states ]; then
	awk 'BEGIN { for (i = 2; i < ARGC; i++) { name = ARGV[i]; sub(/:.*/, "", name); asked[name]; ARGV[i] = "" } }
/^Package:/ { name = $2 }
/^Architecture:/ { arch = $2 }
/^Auto-Installed: 1/ && name in asked { print "automatic|" name "|" arch }' /var/lib/apt/extended_states "$@"
fi && {
	` + stamp + `	[ ! -e $stamp ] || stat -L -c 'updated|%Y' $stamp
}`

// listedQuestion stands in for a probe that prints only [listed]. The test gets the lines in
// $apt_found, and must fail if the probe would print more.
func listedQuestion(probe sh.Script, names []string, test sh.Script) tasks.Question {
	subject := strings.Join(names, " ")
	if subject == "" || strings.Trim(subject, "abcdefghijklmnopqrstuvwxyz0123456789+-. ") != "" {
		return tasks.Question{}
	}
	return tasks.Question{
		Probe: probe, Subject: subject,
		Query: "apt_listed=$(IFS=' '; set -- $*\n" + listed + ") || return\n" +
			hosttask.DivideByName("apt_listed", `$1 == "updated" || ($1 == "package" && $2 == "dpkg") ? "*" : $2`),
		Answer: sh.Lines(`eval "apt_found=\$apt_listed$1"`, test, `printf %s "$apt_found"`),
	}
}

// offered prints "offer|NAME|CANDIDATE|VERSION..." for the packages in $@, newest version first.
// apt-cache may take a name for a regular expression, and then adds other packages.
func offered(release string) sh.Script {
	script := "policy=$(TMPDIR=/dev/shm apt-cache" + readOnly
	if release != "" {
		script += " -t " + sh.Word(release)
	}
	return script + ` policy -- "$@") && printf '%s\n' "$policy" | awk '
/^[^ ]/ { if (line) print line; line = "offer|" substr($1, 1, length($1) - 1) }
/^  Candidate: / { line = line "|" ($2 == "(none)" ? "" : $2) }
/^( \*\*\*|    ) [^ ]/ { sub(/^ \*\*\*/, ""); line = line "|" $1 }
END { if (line) print line }' | sort`
}

// States of dpkg.
const (
	installed    = "installed"
	notInstalled = "not-installed"
	configFiles  = "config-files"
)

type record struct{ name, architecture, state, version, selection string }

func (r record) String() string {
	if r.state == installed {
		return r.version
	}
	return r.state
}

type offer struct {
	name, candidate string
	versions        []string
}

// status is what a probe has found out about packages.
type status struct {
	native    string // the host's architecture
	updated   int    // when the lists were, in seconds since 1970
	records   []record
	automatic []record
	offers    []offer
	provided  []string // virtual packages that an installed one provides
}

func parseStatus(got string) (s status, err error) {
	for line := range strings.Lines(got) {
		switch f := strings.Split(strings.TrimSuffix(line, "\n"), "|"); {
		case f[0] == "package" && len(f) == 6:
			s.records = append(s.records, record{f[1], f[2], f[3], f[4], f[5]})
			if f[1] == "dpkg" && f[3] != notInstalled {
				s.native = f[2]
			}
		case f[0] == "automatic" && len(f) == 3:
			s.automatic = append(s.automatic, record{name: f[1], architecture: f[2]})
		case f[0] == "offer" && len(f) >= 3:
			s.offers = append(s.offers, offer{f[1], f[2], f[3:]})
		case f[0] == "updated" && len(f) == 2:
			s.updated, _ = strconv.Atoi(f[1])
		case f[0] == "provided" && len(f) == 2:
			s.provided = append(s.provided, f[1])
		default:
			return s, fmt.Errorf("the probe printed %q, want the state of a package", line)
		}
	}
	return s, nil
}

// qualified returns a name as apt writes it: with its architecture only if that is foreign.
func (s status) qualified(name, architecture string) string {
	if slices.Contains([]string{"", "all", "any", "native", s.native}, architecture) || s.native == "" {
		return name
	}
	return name + ":" + architecture
}

func (s status) normal(name string) string {
	name, architecture, _ := strings.Cut(name, ":")
	return s.qualified(name, architecture)
}

func (s status) find(in []record, name string) (record, bool) {
	for _, r := range in {
		if s.qualified(r.name, r.architecture) == s.normal(name) {
			return r, true
		}
	}
	return record{state: notInstalled}, false
}

func (s status) record(name string) record {
	r, _ := s.find(s.records, name)
	return r
}

func (s status) offer(name string) (offer, bool) {
	if i := slices.IndexFunc(s.offers, func(o offer) bool { return o.name == s.normal(name) }); i >= 0 {
		return s.offers[i], true
	}
	return offer{}, false
}

// Updated returns the time of the package lists in the output of a [Selection]'s probe, or 0.
func Updated(got string) int {
	is, _ := parseStatus(got)
	return is.updated
}
