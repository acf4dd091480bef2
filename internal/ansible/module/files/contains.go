package files

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// containing returns the files whose content matches, and adds those that it cannot read to
// skipped. The patterns are Python's, so the files are read, as many at a time as a probe may print.
func containing(c *module.Call, files []entry, want criteria, skipped map[string]any) (kept []entry, err error) {
	for len(files) > 0 {
		n, size := 1, files[0].size
		for ; n < len(files) && size+files[n].size <= chunk; n++ {
			size += files[n].size
		}
		texts, err := contents(c, files[:n])
		if err != nil {
			return nil, err
		}
		for _, e := range files[:n] {
			data, readable := texts[e.name]
			if !readable {
				skipped[e.name] = "it cannot be read"
				continue
			}
			text, err := want.encoding.decode(data)
			if err != nil {
				skipped[e.name] = err.Error()
				continue
			}
			switch ok, err := want.contained(text); {
			case err != nil:
				return nil, fmt.Errorf("%s: %w", e.name, err)
			case ok:
				kept = append(kept, e)
			}
		}
		files = files[n:]
	}
	return kept, nil
}

// contents returns the texts of the files that can be read, by name.
func contents(c *module.Call, files []entry) (map[string]string, error) {
	if files[0].size > chunk {
		text, err := download(c, body{Remote: files[0].name, Size: files[0].size})
		return map[string]string{files[0].name: text}, err
	}
	o, err := c.Do(reading{
		Name:   "content of the files found",
		Script: login.Directory + sh.Cmd("set", append([]string{"--"}, namesOf(files)...)...) + "\n" + `for n; do if [ -r "$n" ]; then ` + bundled + "; fi; done",
	})
	if err != nil {
		return nil, err
	}
	return parseBundle(o.After)
}

func (w criteria) contained(text string) (ok bool, err error) {
	var m *pyregexp.Match
	text = strings.ReplaceAll(text, "\r\n", "\n")
	if w.whole {
		m, err = w.contains.Search(text)
		return m != nil, err
	}
	for line := range strings.Lines(text) {
		if m, err = w.contains.Match(line); m != nil || err != nil {
			break
		}
	}
	return m != nil, err
}
