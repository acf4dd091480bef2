package files

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func runFind(c *module.Call) (module.Result, error) {
	c.Require("paths")
	want, paths, limit := criteriaOf(c), c.Strings("paths"), c.Int("limit", 0)
	checksum, algorithm := c.Bool("get_checksum", false), algorithmArg(c)
	if c.Has("limit") && limit <= 0 {
		c.Invalid("limit is %d, but must be positive; leave it out to find all", limit)
	}
	depth := max(c.Int("depth", 0), 0)
	counted := depth
	if !c.Bool("recurse", false) {
		depth, counted = 1, 1
	} else if depth > 0 {
		counted++ // Ansible examines what lies just beyond the depth
	}
	script := module.Needs("find", "stat", "tr", "wc") + module.If(c.Has("age"), `echo "now $(date +%s.%N)//"`+"\n")
	for _, p := range paths {
		script += search(hostfile.Path{Name: p}, depth, counted, c.Bool("follow", false), want.prefilter)
	}
	o, err := c.Do(reading{Name: "find in " + strings.Join(paths, ", "), Script: script + ":", Of: searchedFor(c, paths)})
	if err != nil {
		return nil, err
	}
	seen, err := parseSearch(o.After)
	if err != nil {
		return nil, err
	}
	var found []entry
	for _, e := range seen.entries {
		switch ok, err := want.met(e, seen.now); {
		case err != nil:
			return nil, err
		case ok:
			found = append(found, e)
		}
	}
	switch {
	case want.contains == nil || want.kind != hostfile.Regular || len(found) == 0:
	case want.encoding == unknownCharset:
		found = nil
		for _, p := range seen.roots {
			seen.skipped[p] = "unknown encoding: " + c.String("encoding")
		}
	default:
		if found, err = containing(c, found, want, seen.skipped); err != nil {
			return nil, err
		}
	}
	result := module.Result{"examined": seen.examined, "skipped_paths": seen.skipped, "msg": "All paths examined"}
	for _, name := range slices.Sorted(maps.Keys(seen.skipped)) {
		result["msg"] = "some paths were skipped; skipped_paths says why"
		c.Warn(fmt.Sprintf("find skipped %s: %s", name, seen.skipped[name]))
	}
	if limit > 0 && len(found) >= limit {
		found, result["msg"] = found[:limit], "Limit of matches reached"
	}
	sums := map[string]string{}
	if regular := namesOf(found); checksum && len(regular) > 0 {
		o, err := c.Do(reading{Name: "digests of the files found", Script: login.Directory + forNames(regular, "xargs -0 "+sh.Word(algorithm+"sum")+" --")})
		if err != nil {
			return nil, err
		}
		sums = parseSums(o.After)
	}
	files := []any{}
	for _, e := range found {
		r := e.result(e.name)
		if sum, ok := sums[e.name]; ok {
			r["checksum"] = sum
		}
		files = append(files, map[string]any(r))
	}
	result["files"], result["matched"] = files, len(files)
	return result, nil
}

// search returns the script that lists a directory. Directories are always listed, for the order.
// Entries count as examined down to the level counted.
func search(dir hostfile.Path, depth, counted int, follow bool, prefilter sh.Script) sh.Script {
	find := func(depth int) sh.Script {
		return "find " + module.If(follow, "-L ") + ". -mindepth 1" + module.If(depth > 0, " -maxdepth "+sh.Script(strconv.Itoa(depth)))
	}
	denied := "find " + module.If(follow, "-L ") + "." + module.If(depth > 0, " -maxdepth "+sh.Script(strconv.Itoa(depth-1))) +
		` -type d -exec sh -c 'for d; do [ -r "$d" ] && [ -x "$d" ] || printf "denied %s//\n" "$d"; done' sh {} +`
	return "( " + login.Directory + "p=" + dir.Word() + `
printf 'in %s//\n' "$p"
[ -d "$p" ] || { echo 'skipped is not a directory//'; exit; }
case $p in /*) ;; *) p=./$p ;; esac
cd "$p" 2>/dev/null || { echo 'skipped cannot be read//'; exit; }
` + find(depth) + module.If(prefilter != "", ` \( -type d`+prefilter+` \)`) + " -exec stat -c " + sh.Word(entryFormat) + ` {} + 2>/dev/null ||
	` + denied + ` 2>/dev/null | grep '' || echo 'skipped cannot be read completely//'
` + module.If(prefilter != "" || counted != depth, `echo "examined $(`+find(counted)+` -print0 2>/dev/null | tr -dc '\000' | wc -c)//"`+"\n") + ")\n"
}

// searched is the output of the searches.
type searched struct {
	roots    []string
	entries  []entry
	examined int
	skipped  map[string]any
	now      float64
}

func parseSearch(got string) (s searched, err error) {
	s.skipped = map[string]any{}
	var dir string
	var entries []entry
	flush := func() {
		for _, e := range topDown(entries) {
			e.name = path.Join(dir, e.name)
			s.entries = append(s.entries, e)
		}
		entries = nil
	}
	for record := range strings.SplitSeq(strings.TrimSuffix(got, recordEnd), recordEnd) {
		switch word, value, _ := strings.Cut(record, " "); word {
		case "":
		case "now":
			whole, fraction, _ := strings.Cut(value, ".")
			if _, err := strconv.Atoi(fraction); err != nil { // busybox has no %N
				fraction = "999"
			}
			s.now, _ = strconv.ParseFloat(whole+"."+fraction, 64)
		case "in":
			flush()
			dir, s.roots = value, append(s.roots, value)
		case "skipped":
			s.skipped[dir] = "'" + dir + "' " + value
		case "denied":
			s.skipped[path.Join(dir, value)] = "Permission denied"
		case "examined":
			n, _ := strconv.Atoi(strings.TrimSpace(value))
			s.examined += n - len(entries)
		default:
			e, err := parseEntry(record)
			if err != nil {
				return s, err
			}
			entries = append(entries, e)
			s.examined++
		}
	}
	flush()
	return s, nil
}

// topDown orders entries as Python walks a tree: the files of a directory, its directories,
// and then what is in those.
func topDown(entries []entry) (ordered []entry) {
	children := map[string][]entry{}
	for _, e := range entries {
		dir := path.Dir(e.name)
		children[dir] = append(children[dir], e)
	}
	rank := func(e entry) int { return map[hostfile.Kind]int{hostfile.Directory: 1}[hostfile.KindOf(e.raw)] }
	var visit func(dir string)
	visit = func(dir string) {
		inside := children[dir]
		delete(children, dir)
		slices.SortStableFunc(inside, func(a, b entry) int { return cmp.Compare(rank(a), rank(b)) })
		ordered = append(ordered, inside...)
		for _, e := range inside {
			visit(path.Clean(e.name))
		}
	}
	visit(".")
	for _, e := range entries { // below a link that the prefilter has left out
		visit(path.Dir(e.name))
	}
	return ordered
}

// namesOf returns the names of the regular files.
func namesOf(entries []entry) (names []string) {
	for _, e := range entries {
		if hostfile.KindOf(e.raw) == hostfile.Regular {
			names = append(names, e.name)
		}
	}
	return names
}

// forNames returns a script that pipes the names to a command, each followed by NUL.
func forNames(names []string, command sh.Script) sh.Script {
	return sh.Cmd("printf", append([]string{`%s\0`}, names...)...) + " | " + command
}
