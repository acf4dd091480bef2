package ansiblecfg

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

func configUnquote(s string) string {
	if last := len(s) - 1; last > 0 && s[0] == s[last] && strings.Contains(`'"`, s[:1]) {
		return s[1:last]
	}
	return s
}

// configList splits a list at its commas, and drops quotes and empty items.
func configList(s string) (items []string) {
	for item := range strings.SplitSeq(s, ",") {
		item = strings.Trim(strings.TrimSpace(item), `'"`)
		if item != "" {
			items = append(items, item)
		}
	}
	return items
}

var errConfigComment = errors.New("a comment after a value must start with a semicolon, because Ansible takes # as part of the value")

func configText(n value.Node) (string, error) {
	if withoutComment(n.Text) != n.Text {
		return "", errConfigComment
	}
	return n.Text, nil
}

// configBool rejects typos, which Ansible takes as false even for host_key_checking.
func configBool(n value.Node) (bool, error) {
	value, ok := value.ParseBool(withoutComment(n.Text))
	if !ok {
		return false, fmt.Errorf("%q is neither true nor false", n.Text)
	}
	if value && withoutComment(n.Text) != n.Text {
		return false, errConfigComment
	}
	return value, nil
}

func configCount(n value.Node) (int, error) {
	count, err := strconv.Atoi(n.Text)
	if err != nil || count < 1 {
		return 0, fmt.Errorf("%q is not a positive integer", n.Text)
	}
	return count, nil
}

func configSeconds(n value.Node) (time.Duration, error) {
	seconds, err := strconv.ParseUint(n.Text, 10, 32)
	if err != nil {
		return 0, fmt.Errorf("%q is not a number of seconds", n.Text)
	}
	return time.Duration(seconds) * time.Second, nil
}

// configTimeout reads a number of seconds, or a duration with its unit.
func configTimeout(n value.Node) (*time.Duration, error) {
	limit, err := configSeconds(n)
	if err != nil {
		limit, err = time.ParseDuration(n.Text)
	}
	if err != nil || limit < 0 {
		return nil, fmt.Errorf("%q is neither a number of seconds nor a duration such as 5m", n.Text)
	}
	return &limit, nil
}

var shellVariable = lazyregexp.New(`\$(\w+|\{\w+\})`)

// configPath expands ~ and the environment variables that are set. A relative path starts
// at the directory of ansible.cfg.
func configPath(n value.Node) (string, error) {
	path := shellVariable().ReplaceAllStringFunc(n.Text, func(written string) string {
		if value, set := os.LookupEnv(strings.Trim(written, "${}")); set {
			return value
		}
		return written
	})
	if rest, ok := strings.CutPrefix(path, "{{CWD}}"); ok {
		return filepath.Abs("." + rest)
	}
	if resolved, err := n.Place.Resolve(path); err == nil { // otherwise it fails when it is used
		path = resolved
	}
	return filepath.Abs(path)
}

func configPaths(separator string) func(value.Node) ([]string, error) {
	return func(n value.Node) (paths []string, err error) {
		for written := range strings.SplitSeq(n.Text, separator) {
			n.Text = strings.TrimSpace(written)
			if n.Text == "" {
				continue // not the whole directory, whose programs would be run
			}
			path, err := configPath(n)
			if err != nil {
				return nil, err
			}
			paths = append(paths, path)
		}
		return paths, nil
	}
}

// withoutComment cuts a line at the first thing that may begin a comment.
func withoutComment(line string) string {
	line, _, _ = strings.Cut(line, " #")
	return line
}
