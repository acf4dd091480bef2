package interp

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

func includeVars(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	if args.Has("file") && args.Has("dir") {
		return nil, errors.New("include_vars has both file and dir, and these are incompatible")
	}
	for _, name := range []string{"ignore_files", "extensions"} {
		switch args.Value(name).(type) {
		case bool, int64, jinja.BigInt, float64, jinja.Mapping:
			return nil, fmt.Errorf("the %s option must be a list", name)
		}
	}
	merges := args.Choice("hash_behaviour", "replace", "merge") == "merge"
	all, files, err := readIncluded(c, args)
	if err != nil {
		return module.Result{"message": err.Error()}, err
	}
	for i, e := range all.Pairs {
		if !merges {
			break
		}
		if old, defined, err := c.view.Var(e.Key); err == nil && defined {
			all.Pairs[i].Value = value.Merge(vars.Written(old), e.Value)
		}
	}
	for _, e := range all.Pairs {
		c.defined = append(c.defined, e.Key)
	}
	c.define(func(s vars.State) vars.State { return s.WithIncluded(all) })
	result := module.Result{"ansible_included_var_files": files}
	if c.task.Register != nil { // evaluating them is of no other use, and may fail
		result["ansible_facts"], _ = c.variables(c.scope, c.locals).Value(all)
	}
	return result, nil
}

// readIncluded returns the variables that the arguments of include_vars name, and their files.
func readIncluded(c *call, args *module.Args) (value.Node, []string, error) {
	files, err := variableFiles(c, args)
	if err != nil {
		return value.Node{}, nil, err
	}
	all := value.Node{Kind: value.Mapping, Place: c.task.Place}
	for _, file := range files {
		read, err := asVariables(c.view.ReadYAML(file))
		if err != nil {
			return value.Node{}, nil, err
		}
		all.Pairs = slices.DeleteFunc(all.Pairs, func(e value.Entry) bool { _, again := read.Get(e.Key); return again })
		all.Pairs = append(all.Pairs, read.Pairs...)
	}
	if name := args.String("name"); name != "" {
		all = value.Node{Kind: value.Mapping, Place: all.Place, Pairs: []value.Entry{value.Pair(all.Place, name, all)}}
	}
	return all, files, nil
}

// variableFiles returns the files that the arguments of include_vars name.
func variableFiles(c *call, args *module.Args) (files []string, err error) {
	if args.Has("file") {
		file, err := c.view.Find("vars", strings.TrimSpace(args.String("file")))
		return []string{file}, err
	}
	if !args.Has("dir") {
		return nil, c.task.Place.Errorf("neither file nor dir is set; a template may have given null")
	}
	root, err := c.view.FindTree("vars", args.String("dir"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("the directory does not exist: %w", err)
	} else if err != nil {
		return nil, err
	}
	if info, err := c.view.ControlNode().Stat(root); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("%s is not a directory; use file", root)
	}
	files, err = filesBelow(c.view.ControlNode(), root, args, 1)
	slices.SortStableFunc(files, func(a, b string) int { return strings.Compare(filepath.Dir(a), filepath.Dir(b)) })
	return files, err
}

// filesBelow returns the wanted files of a directory and its subdirectories. It
// follows links; the kernel ends a cycle of them.
func filesBelow(from controlnode.Reader, dir string, args *module.Args, level int) (files []string, err error) {
	entries, err := from.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	depth := args.Int("depth", 0)
	extensions := args.Strings("extensions")
	if extensions == nil {
		extensions = []string{"yaml", "yml", "json"}
	}
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		if info, err := from.Stat(path); err == nil && info.IsDir() {
			if depth <= 0 || level < depth {
				found, err := filesBelow(from, path, args, level+1)
				files = append(files, found...)
				if err != nil {
					return nil, err
				}
			}
			continue
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		wanted, err := wantsFile(args, entry.Name())
		switch known := slices.Contains(extensions, strings.TrimPrefix(filepath.Ext(path), ".")); {
		case err != nil:
			return nil, err
		case wanted && known:
			files = append(files, path)
		case wanted && !args.Bool("ignore_unknown_extensions", false):
			return nil, fmt.Errorf("%s lacks a valid extension; rename it, or add its extension to these: %s", path, strings.Join(extensions, ", "))
		}
	}
	return files, nil
}

func wantsFile(args *module.Args, name string) (bool, error) {
	for _, pattern := range strings.Fields(strings.Join(args.Strings("ignore_files"), " ")) {
		if ignored, err := matches(pattern+"$", name); ignored || err != nil {
			return false, err
		}
	}
	return matches(args.String("files_matching"), name)
}

func matches(pattern, text string) (bool, error) {
	re, err := pyregexp.Compile(pattern, 0)
	if err != nil {
		return false, err
	}
	m, err := re.Search(text)
	return m != nil, err
}

// unknownFileVariables returns the change that makes unknown what an include_vars may define.
func (c *call) unknownFileVariables(unknown jinja.Unknown) varChange {
	k := keyword.Evaluator{View: c.view}
	m := c.run.modules["include_vars"]
	args, err := m.Bind(c.arguments(&k, m, nil))
	var included value.Node
	err = cmp.Or(k.Err, err)
	if err == nil {
		included, _, err = readIncluded(c, args)
	}
	return func(s vars.State) vars.State {
		if err != nil {
			return s.WithUnknownFile(unknown.Cause)
		}
		for _, e := range included.Pairs {
			s = s.WithSet(e.Key, unknown)
		}
		return s
	}
}
