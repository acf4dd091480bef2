package prune

import (
	"encoding/hex"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Removal is the task that removes one leftover, if that is still as hrun has left it. Otherwise it warns
// and changes nothing. It never follows a link, and fails unless the record has a copy.
type Removal struct {
	Path  string // without links above it
	Left  hostrecord.State
	After []string // the names in a directory that earlier tasks remove
	Kept  string   // why it must not be removed after all; usually empty
}

var (
	_ tasks.Declarer       = Removal{}
	_ hostrecord.Describer = Removal{}
)

// Reasons to keep a leftover.
const (
	edited    = "it was edited on the host"
	notEmpty  = "it is not empty"
	onlyPaths = "only files, links and directories are pruned"
)

func (r Removal) String() string { return "leftover " + printable.Text(r.Path) }

// Effects implements [tasks.Declarer].
func (r Removal) Effects(string) tasks.Effects { return effect.Manages(effect.Path.Of(r.Path)) }

// Intent implements [hostrecord.Describer].
func (r Removal) Intent(string) hostrecord.Intent {
	return hostrecord.Intent{Paths: []string{r.Path}, NoFollow: true, Scope: hostrecord.Removes, Keep: true}
}

// enter changes to the path's directory, or runs otherwise if a link has taken the place of one above it.
// It sets p to the path, and f to a name for it that no such link can redirect from then on.
func (r Removal) enter(otherwise sh.Script) sh.Script {
	dir := sh.Word(path.Dir(r.Path))
	return "p=" + sh.Word(r.Path) + " f=" + sh.Word("./"+path.Base(r.Path)) + "\n" +
		"cd -P " + dir + ` 2>/dev/null && [ "$PWD" = ` + dir + " ] || { " + otherwise + "; }\n"
}

// Probe prints the type, the attributes, the digest or the target, and then what stands in the way.
func (r Removal) Probe() sh.Script {
	gone := sh.Script(".|..")
	for _, name := range r.After {
		gone += "|" + sh.Word(name)
	}
	digest := sh.Script(`sum=$(sha256sum 2>/dev/null <"$f") || sum=unreadable`)
	if r.Left.Type == hostrecord.File && r.Left.Digest == "" { // it is large, and there is nothing to compare with
		digest = "sum="
	}
	return r.enter("echo absent; exit 0") + `if [ -L "$f" ]; then
	stat -c 'link %a %u %g 0 0' "$f" || exit
	readlink "$f" | ` + inHex + `
elif [ -d "$f" ]; then
	stat -c 'directory %a %u %g 0 0' "$f" || exit
	[ -r "$f" ] || echo occupied
	for e in "$f"/* "$f"/.*; do
		case ${e##*/} in ` + gone + `) continue ;; esac
		if [ -e "$e" ] || [ -L "$e" ]; then echo occupied; break; fi
	done
elif [ -f "$f" ]; then
	stat -c 'file %a %u %g %s %Y' "$f" || exit
	` + digest + `
	echo "${sum%% *}"
elif [ -e "$f" ]; then
	stat -c 'special %a %u %g 0 0' "$f" || exit
else
	echo absent; exit 0
fi`
}

// sighting is what the probe has found.
type sighting struct {
	hostrecord.State
	occupied bool
}

func parseSighting(got string) (s sighting, _ error) {
	lines := strings.Split(got, "\n")
	if lines[0] == "absent" {
		s.Type = hostrecord.Absent
		return s, nil
	}
	_, err := fmt.Sscanf(lines[0], "%s %o %d %d %d %d", &s.Type, &s.Mode, &s.UID, &s.GID, &s.Size, &s.Modified)
	if err != nil || len(lines) < 2 {
		return s, errOutput
	}
	switch s.Type {
	case hostrecord.File:
		s.Digest = lines[1]
	case hostrecord.Link:
		target, _ := hex.DecodeString(lines[1]) // otherwise it differs from the record's
		s.Target = strings.TrimSuffix(string(target), "\n")
	}
	s.occupied = strings.Contains(got, "\noccupied\n")
	return s, nil
}

// objection returns why the path must stay, or "".
func (r Removal) objection(now sighting) string {
	switch {
	case r.Kept != "":
		return r.Kept
	case !now.Same(r.Left):
		return edited
	case now.Type == hostrecord.Special:
		return onlyPaths
	case now.occupied:
		return notEmpty
	}
	return ""
}

func kindOf(t hostrecord.Type) string {
	if t == hostrecord.Special {
		return "path"
	}
	return string(t)
}

// Plan implements [tasks.Task].
func (r Removal) Plan(got string) (tasks.Change, error) {
	now, err := parseSighting(got)
	if err != nil || !now.Exists() {
		return tasks.Change{}, err
	}
	if why := r.objection(now); why != "" {
		return tasks.Change{Found: "kept: " + why, Warning: warning.LeftoverKept.Labelf("%s is not pruned: %s", printable.Text(r.Path), why)}, nil
	}
	remove := sh.Script(`rm -f "$f"`)
	if now.Type == hostrecord.Directory {
		remove = `rmdir "$f"`
	}
	var c tasks.Change
	c.Differ("path", string(now.Type), "absent", r.enter(`echo "the directory of $p has moved" >&2; exit 1`)+remove)
	return c, nil
}

// Sample simulates a host without the leftover.
func (Removal) Sample() (before, after string) { return "absent\n", "absent\n" }
