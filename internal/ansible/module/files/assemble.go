package files

import (
	"context"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
)

func runAssemble(c *module.Call) (module.Result, error) {
	if !c.Has("src") || !c.Has("dest") {
		return failed(failf("src and dest are required"))
	}
	p, hidden := putOf(c), !c.Bool("ignore_hidden", false)
	p.Blind = !c.Bool("remote_src", true) // Ansible then copies the file
	re, err := pyregexp.Compile(c.String("regexp"), 0)
	if err != nil {
		return failed(failf("invalid regexp %q: %s", c.String("regexp"), err))
	}
	read := remoteFragments
	if !c.Bool("remote_src", true) {
		read = localFragments
	}
	fragments, err := read(c)
	if err != nil {
		return failed(err)
	}
	delimiter := strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\t`, "\t", `\r`, "\r").Replace(c.String("delimiter"))
	if delimiter != "" {
		delimiter = strings.TrimSuffix(delimiter, "\n") + "\n"
	}
	var text strings.Builder
	var between string
	var secret bool
	for _, name := range slices.Sorted(maps.Keys(fragments)) {
		m, err := re.Search(name)
		if err != nil {
			return nil, err
		}
		if m == nil || !hidden && name[0] == '.' {
			continue
		}
		b := fragments[name]
		text.WriteString(between + b.Text)
		between, secret = delimiter, secret || b.Secret
		if !strings.HasSuffix(b.Text, "\n") {
			between = "\n" + delimiter
		}
	}
	p.Body = bodyOf(text.String())
	p.Body.Secret = secret
	result, err := doPut(c, p, "")
	if err == nil {
		result["src"], result["md5sum"], result["msg"] = c.String("src"), p.Body.MD5, "OK"
		if diff, _ := result["diff"].([]any); len(diff) == 1 {
			result["diff"] = diff[0]
		}
	}
	return result, err
}

// remoteFragments returns the files of the directory src, by name.
func remoteFragments(c *module.Call) (map[string]body, error) {
	src := pathArg(c, "src")
	o, err := c.Do(reading{Name: "fragments in " + src.Name, Of: effect.Tree.Of(src.Name), Script: hostfile.Look{Path: src, Follow: true}.Probe() + `[ -d "$p" ] || exit 0
cd "$p" && [ -r . ] && echo || exit
for n in * .*; do if [ -f "$n" ]; then ` + bundled + `; fi; done`})
	if err != nil {
		return nil, err
	}
	f, rest, err := hostfile.Parse(o.After)
	switch {
	case err != nil:
		return nil, err
	case !f.Final.Exists():
		return nil, failf("src %s does not exist", f.Path)
	case f.Final.Kind != hostfile.Directory:
		return nil, failf("src %s is not a directory", f.Path)
	}
	texts, err := parseBundle(strings.TrimPrefix(rest, "\n"))
	all := map[string]body{}
	for name, text := range texts {
		all[name] = body{Text: text}
	}
	return all, err
}

func localFragments(c *module.Call) (map[string]body, error) {
	dir, err := c.Find("files", c.String("src"))
	if err != nil {
		return nil, err
	}
	entries, err := c.ControlNode.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", failf("src %s is not a directory", dir), err)
	}
	all := map[string]body{}
	for _, e := range entries {
		name := filepath.Join(dir, e.Name())
		if info, err := c.ControlNode.Stat(name); controlnode.IsRefusal(err) {
			return nil, err
		} else if err != nil || !info.Mode().IsRegular() {
			continue
		}
		var content []byte
		var decrypted bool
		if c.Bool("decrypt", true) {
			content, decrypted, err = c.Read(name)
		} else {
			content, err = c.ControlNode.ReadFile(context.Background(), name, math.MaxInt32)
		}
		if err != nil {
			return nil, err
		}
		all[e.Name()] = body{Text: string(content), Secret: decrypted}
	}
	return all, nil
}
