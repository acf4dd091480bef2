package apt

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/stage"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const sourcesDirectory = "/etc/apt/sources.list.d/"

func aptRepository(c *module.Call) (module.Result, error) {
	c.Require("repo")
	c.Bool("install_python_apt", true)
	state := c.Choice("state", aptget.Present, aptget.Absent)
	s := source{
		Repo: strings.TrimSpace(c.String("repo")), Absent: state == aptget.Absent, Filename: c.String("filename"), Codename: c.String("codename"),
		Mode: fileattr.ReadMode(c.Args, "mode"), Verify: c.Bool("validate_certs", true),
	}
	if update := readUpdate(c, 60); c.Bool("update_cache", true) {
		s.Update = update
	}
	if line, enabled := parseSource(s.Repo); (line == "" || !enabled || strings.Contains(s.Repo, "\n")) && !ppaForm().MatchString(s.Repo) {
		c.Invalid("repo is not a valid line for sources.list: %s", web.Public(s.Repo))
	}
	o, err := c.Do(s)
	if err != nil {
		return nil, err
	}
	added, removed := []string{}, []string{}
	for _, step := range o.Change.Steps {
		if step.Op == tasks.Create && path.IsAbs(step.Field) {
			added = append(added, step.Field)
		} else if step.Op == tasks.Remove {
			removed = append(removed, step.Field)
		}
	}
	return module.Result{"repo": c.String("repo"), "state": state, "sources_added": added, "sources_removed": removed}, nil
}

// source is the task that adds a line to apt's sources, or removes it from all their files.
type source struct {
	Repo, Filename, Codename string
	Absent, Verify           bool
	Mode                     fileattr.Mode
	Update                   sh.Script // empty leaves the lists alone
}

func (s source) String() string { return "apt source " + web.Public(s.Repo) }

// Probe prints the release's code name, then the path of each file and its lines, indented.
func (source) Probe() sh.Script {
	return `[ -d /etc/apt ] || { echo 'this host has no /etc/apt' >&2; exit 1; }
[ ! -r /etc/os-release ] || . /etc/os-release
echo "${UBUNTU_CODENAME:-${VERSION_CODENAME-}}"
set --
for file in /etc/apt/sources.list ` + sourcesDirectory + `*.list; do [ ! -f "$file" ] || set -- "$@" "$file"; done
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
	return line, sourcesDirectory + name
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
	if path.Dir(target)+"/" != sourcesDirectory && target != "/etc/apt/sources.list" {
		return c, &tasks.FinalError{Err: fmt.Errorf("apt does not read sources from %s", target)}
	}
	if ppaForm().MatchString(s.Repo) && s.Codename == "" && codename == "" {
		return c, errors.New("the host's release has no code name: set codename")
	}
	edited := s.edit(files, line, target)
	var undo sh.Script
	for _, file := range slices.Sorted(maps.Keys(edited)) {
		old, text := files[file], edited[file]
		mode := s.Mode
		if old != "" {
			mode = ""
		}
		c.Differ(file, web.Public(cmp.Or(old, "absent")), web.Public(cmp.Or(text, "absent")), write(file, []byte(text), mode))
		undo += sh.Subshell(write(file, []byte(old), "")) + "\n"
	}
	if c.Empty() {
		return c, nil
	}
	if m := ppaForm().FindStringSubmatch(s.Repo); m != nil && !s.Absent {
		c.Steps = slices.Insert(c.Steps, 0, s.ppaKey(m[1], cmp.Or(m[2], "ppa")))
	}
	// A source that breaks the update would break all later ones, and the next run would
	// find nothing to do.
	if s.Update != "" {
		c.Add(tasks.Step{Op: tasks.Update, Field: "lists of packages", Was: "of the old sources", Want: "of the new sources",
			Do: "undo() {\n" + undo + "}\ntrap 'undo; exit 143' HUP TERM\n" + sh.Subshell(s.Update) + " || { undo; exit 100; }"})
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
` + web.Download{URL: keyAddress("https://keyserver.ubuntu.com", ""), Suffix: `"$id"`, Insecure: !s.Verify}.To(`"$to"`) + ` || exit
grep -q 'BEGIN PGP PUBLIC KEY' "$to" || { echo "the key server does not have $id" >&2; exit 1; }
install -D -m 644 "$to" ` + sh.Word(file)}
}

// write replaces one of apt's files atomically, or removes it if there is no content. Without
// a mode, a file keeps its own.
func write(file string, content []byte, mode fileattr.Mode) sh.Script {
	if len(content) == 0 {
		return sh.Cmd("rm", "-f", "--", file)
	}
	replace := stage.File{Word: `"$file"`, Fill: stage.Text(string(content)), Inherit: stage.WhatIsAllowed}
	if mode.ForChmod() != "" {
		replace.Adjust = `(umask "$mask" && ` + sh.Cmd("chmod", "--", mode.ForChmod()) + ` "./$n")`
	}
	return sh.Lines(sh.Cmd("mkdir", "-p", "--", path.Dir(file)), "file=$("+sh.Cmd("readlink", "-f", "--", file)+")", replace.Script())
}
