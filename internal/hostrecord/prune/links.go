package prune

import (
	"encoding/hex"
	"errors"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// maxHops is how many links Linux follows in one path.
const maxHops = 40

// inHex prints its input on one line, since a name may have any bytes.
const inHex sh.Script = `od -An -v -tx1 | tr -d ' \n'; echo`

// links has the target of each link on the way to some paths, by a path that has no links above it.
type links map[string]string

// linksScript prints the links on the way to the paths, for [parseLinks]. It starts processes only for links.
func linksScript(paths []string) sh.Script {
	var b strings.Builder
	b.WriteString(`follow() {
	at= rest=$1 hops=0
	while [ -n "$rest" ] && [ $hops -lt ` + strconv.Itoa(maxHops) + ` ]; do
		part=${rest%%/*}
		case $rest in */*) rest=${rest#*/} ;; *) rest= ;; esac
		case $part in '' | .) continue ;; ..) at=${at%/*}; continue ;; esac
		[ -L "$at/$part" ] || { at=$at/$part; continue; }
		to=$(readlink "$at/$part" && echo .) || exit
		to=${to%?.} hops=$((hops + 1))
		printf '%s\000%s' "$at/$part" "$to" | ` + string(inHex) + `
		case $to in /*) at= ;; esac
		rest=$to/$rest
	done
}
last() { [ ! -L "$1" ] || follow "$1"; }
`)
	calls := map[sh.Script]bool{}
	for _, p := range paths {
		dir, _ := path.Split(p)
		calls["follow "+sh.Word(dir)] = true
		calls["last "+sh.Word(p)] = true
	}
	for _, call := range slices.Sorted(maps.Keys(calls)) {
		b.WriteString(string(call) + "\n")
	}
	return sh.Script(b.String()) + "echo end"
}

var errOutput = errors.New("the host has printed something unexpected")

func parseLinks(output string) (links, error) {
	body, isWhole := strings.CutSuffix(output, "end\n")
	if !isWhole {
		return nil, errOutput
	}
	all := links{}
	for line := range strings.Lines(body) {
		pair, err := hex.DecodeString(strings.TrimSpace(line))
		link, target, isPair := strings.Cut(string(pair), "\x00")
		if err != nil || !isPair {
			return nil, errOutput
		}
		all[link] = target
	}
	return all, nil
}

// resolve returns where a path leads, and all that it passes on the way: directories, links, and its end.
func (l links) resolve(name string) (end string, passed []string) {
	end = "/"
	rest := strings.Split(name, "/")
	for hops := 0; len(rest) > 0 && hops < maxHops; {
		next := path.Join(end, rest[0])
		rest = rest[1:]
		passed = append(passed, next)
		target, isLink := l[next]
		if !isLink {
			end = next
			continue
		}
		hops++
		rest = append(strings.Split(target, "/"), rest...)
		if path.IsAbs(target) {
			end = "/"
		}
	}
	return end, passed
}

// physical returns a path without links above it.
func (l links) physical(name string) string {
	dir, base := path.Split(name)
	end, _ := l.resolve(dir)
	return path.Join(end, base)
}

// pathSet is paths without links above them, and trees.
type pathSet struct{ paths, trees map[string]bool }

func newPathSet() pathSet {
	return pathSet{paths: map[string]bool{"/": true}, trees: map[string]bool{}}
}

// add adds all that a path needs in order to lead where it does. It ignores other resources.
func (s pathSet) add(l links, r effect.Resource) {
	if !isPath(r) {
		return
	}
	end, passed := l.resolve(r.Name)
	for _, p := range passed {
		s.paths[p] = true
	}
	if r.Kind == effect.Tree {
		s.trees[end] = true
	}
}

func (s pathSet) has(name string) bool {
	found := s.paths[name]
	for dir := name; !found && dir != "/"; {
		dir = path.Dir(dir)
		found = s.trees[dir]
	}
	return found
}
