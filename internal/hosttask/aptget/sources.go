package aptget

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// SourcesDirectory has the files of further sources.
const SourcesDirectory = "/etc/apt/sources.list.d/"

// Source is the task that adds a line to apt's sources, or removes it from all their files.
type Source = source

type source struct {
	Repo, Filename, Codename string
	Absent, Verify           bool
	Mode                     string    // of a new file, as a playbook writes it
	Update                   sh.Script // empty leaves the lists alone

	Chmod string `definition:"-"` // Mode, for chmod(1)
}

// Validate checks the line.
func (s source) Validate() error {
	if line, enabled := parseSource(s.Repo); (line == "" || !enabled || strings.Contains(s.Repo, "\n")) && !ppaForm().MatchString(s.Repo) {
		return errors.New("repo is not a valid line for sources.list: " + web.Public(s.Repo))
	}
	return nil
}

func (s source) String() string { return "apt source " + web.Public(s.Repo) }

// Probe prints the release's code name, then the path of each file and its lines, indented.
func (source) Probe() sh.Script {
	return `[ -d /etc/apt ] || { echo 'this host has no /etc/apt' >&2; exit 1; }
[ ! -r /etc/os-release ] || . /etc/os-release
echo "${UBUNTU_CODENAME:-${VERSION_CODENAME-}}"
set --
for file in /etc/apt/sources.list ` + SourcesDirectory + `*.list; do [ ! -f "$file" ] || set -- "$@" "$file"; done
awk 'FNR == 1 { print FILENAME } { print " " $0 }' "$@" </dev/null`
}

func (s source) Sample() (before, after string) {
	before = "bookworm\n"
	if line, file := s.entry("bookworm"); !s.Absent {
		return before, before + file + "\n " + line + "\n"
	}
	return before, before
}

// parseSource returns the source on a line with single spaces, or "".
func parseSource(line string) (source string, enabled bool) {
	line, disabled := strings.CutPrefix(strings.TrimSpace(line), "#")
	line, _, _ = strings.Cut(line, "#")
	if words := strings.Fields(line); len(words) > 0 && (words[0] == "deb" || words[0] == "deb-src") {
		return strings.Join(words, " "), !disabled
	}
	return "", false
}

var (
	ppaForm     = lazyregexp.New(`^ppa:([\w.+-]+)(?:/([\w.+-]+))?$`)
	notAddress  = lazyregexp.New(`^deb(-src)?|\[[^\]]+\]|\w+://([^@ ]*@)?`)
	punctuation = lazyregexp.New(`[^a-zA-Z0-9]+`)
)

// entry returns the line, and the file that it is added to.
func (s source) entry(codename string) (line, file string) {
	line, _ = parseSource(s.Repo)
	name, _, _ := strings.Cut(strings.TrimSpace(notAddress().ReplaceAllString(line, "")), " ")
	if m := ppaForm().FindStringSubmatch(s.Repo); m != nil {
		codename = cmp.Or(s.Codename, codename)
		line = fmt.Sprintf("deb https://ppa.launchpadcontent.net/%s/%s/ubuntu %s main", m[1], cmp.Or(m[2], "ppa"), codename)
		name = s.Repo + "_" + codename
	}
	name = cmp.Or(s.Filename, strings.Trim(punctuation().ReplaceAllString(name, "_"), "_")) + ".list"
	if path.IsAbs(name) {
		return line, name
	}
	return line, SourcesDirectory + name
}

// parseSources returns the code name, and the text of each file by its path.
func parseSources(got string) (codename string, files map[string]string) {
	codename, rest, _ := strings.Cut(got, "\n")
	files, file := map[string]string{}, ""
	for line := range strings.Lines(rest) {
		if text, ok := strings.CutPrefix(line, " "); ok {
			files[file] += text
		} else {
			file = strings.TrimSuffix(line, "\n")
		}
	}
	return codename, files
}

func (s source) Plan(got string) (c tasks.Change, err error) {
	codename, files := parseSources(got)
	line, target := s.entry(codename)
	if path.Dir(target)+"/" != SourcesDirectory && target != "/etc/apt/sources.list" {
		return c, &tasks.FinalError{Err: fmt.Errorf("apt does not read sources from %s", target)}
	}
	if ppaForm().MatchString(s.Repo) && s.Codename == "" && codename == "" {
		return c, errors.New("the host's release has no code name: set codename")
	}
	edited := s.edit(files, line, target)
	var undo sh.Script
	for _, file := range slices.Sorted(maps.Keys(edited)) {
		old, text := files[file], edited[file]
		mode := s.Chmod
		if old != "" {
			mode = ""
		}
		c.Differ(file, web.Public(cmp.Or(old, "absent")), web.Public(cmp.Or(text, "absent")), Write(file, []byte(text), mode))
		undo += sh.Subshell(Write(file, []byte(old), "")) + "\n"
	}
	if c.Empty() {
		return c, nil
	}
	if m := ppaForm().FindStringSubmatch(s.Repo); m != nil && !s.Absent {
		c.Steps = slices.Insert(c.Steps, 0, s.ppaKey(m[1], cmp.Or(m[2], "ppa")))
	}
	// A source that breaks the update would break all later ones, and the next run would
	// find nothing to do. If hrun was killed, the shell gets SIGPIPE as it reports that the update was stopped.
	if s.Update != "" {
		c.Add(tasks.Step{Op: tasks.Update, Field: "lists of packages", Was: "of the old sources", Want: "of the new sources",
			Do: "undo() {\n" + undo + "}\ntrap 'undo; exit 143' HUP PIPE TERM\n" + sh.Subshell(s.Update) + " || { undo; exit 100; }"})
	}
	return c, nil
}

// edit returns the new text of the files that change. A line that is commented out is enabled
// where it stands.
func (s source) edit(files map[string]string, want, target string) map[string]string {
	edited, found := map[string]string{}, false
	for file, old := range files {
		var text strings.Builder
		for line := range strings.Lines(old) {
			is, enabled := parseSource(line)
			if ppaForm().MatchString(s.Repo) { // earlier releases of Ansible wrote this address
				is = strings.Replace(is, "http://ppa.launchpad.net/", "https://ppa.launchpadcontent.net/", 1)
			}
			found = found || is == want
			switch {
			case is == want && s.Absent && enabled:
			case is == want && !s.Absent && !enabled:
				text.WriteString(strings.TrimLeft(line, "# \t"))
			default:
				text.WriteString(line)
			}
		}
		if text.String() != old {
			edited[file] = text.String()
		}
	}
	if !found && !s.Absent {
		edited[target] = files[target] + want + "\n"
	}
	return edited
}

func ppaKeyFile(owner, name string) string {
	return "/etc/apt/trusted.gpg.d/" + punctuation().ReplaceAllString("ppa_"+owner+"_"+name, "_") + ".asc"
}

// ppaKey returns the step that asks Launchpad for an archive's key, and trusts it.
func (s source) ppaKey(owner, name string) tasks.Step {
	api := "https://api.launchpad.net/1.0/~" + owner + "/+archive/ubuntu/" + name
	file := ppaKeyFile(owner, name)
	return tasks.Step{Op: tasks.Create, Field: "key", Was: "absent", Want: file, Do: installer.Scratch + installer.Locate(api, "archive", s.Verify) + ` || exit
id=$(sed -n 's/.*"signing_key_fingerprint": *"\([0-9A-F]*\)".*/\1/p' "$to")
[ -n "$id" ] || { echo 'Launchpad has no key for this archive' >&2; exit 1; }
to=$scratch/key
` + web.Download{URL: KeyAddress("https://keyserver.ubuntu.com", ""), Suffix: `"$id"`, Insecure: !s.Verify}.To(`"$to"`) + ` || exit
grep -q 'BEGIN PGP PUBLIC KEY' "$to" || { echo "the key server does not have $id" >&2; exit 1; }
install -D -m 644 "$to" ` + sh.Word(file)}
}

// Write replaces one of apt's files atomically, or removes it if there is no content. Without
// a mode for chmod(1), a file keeps its own.
func Write(file string, content []byte, mode string) sh.Script {
	if len(content) == 0 {
		return sh.Cmd("rm", "-f", "--", file)
	}
	replace := atomicwrite.File{Word: `"$file"`, Fill: atomicwrite.Text(string(content)), Inherit: atomicwrite.WhatIsAllowed}
	if mode != "" {
		replace.Adjust = `(umask "$mask" && ` + sh.Cmd("chmod", "--", mode) + ` "./$n")`
	}
	return sh.Lines(sh.Cmd("mkdir", "-p", "--", path.Dir(file)), "file=$("+sh.Cmd("readlink", "-f", "--", file)+")", replace.Script())
}

// KeyAddress returns the URL of a key on a server that speaks HKP.
func KeyAddress(server, id string) string {
	if !installer.IsURL(server) {
		server = "hkp://" + server
	}
	u, err := url.Parse(server)
	if err != nil {
		return server
	}
	if u.Scheme == "hkp" && u.Port() == "" {
		u.Host += ":11371"
	}
	u.Scheme, u.Path, u.RawQuery = strings.Replace(u.Scheme, "hkp", "http", 1), "/pks/lookup", "op=get&options=mr&search=0x"+id
	return u.String()
}
