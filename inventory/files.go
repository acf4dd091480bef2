package inventory

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// fileName is a path in ssh_config(5) syntax, with tokens such as %h and environment
// variables.
type fileName struct {
	from Value // the variable that contains it
	text string
}

// fileNames splits several names.
func fileNames(from Value, text string) []fileName {
	if strings.EqualFold(strings.TrimSpace(text), "none") {
		return []fileName{{from, os.DevNull}}
	}
	split, err := words(text, false)
	if err != nil {
		split = strings.Fields(text)
	}
	all := make([]fileName, len(split))
	for i, name := range split {
		all[i] = fileName{from, name}
	}
	return all
}

// unquote removes ssh_config quotes.
func unquote(s string) string {
	if len(s) > 1 && s[0] == '"' && s[len(s)-1] == '"' {
		return s[1 : len(s)-1]
	}
	return s
}

// findFiles resolves the file paths of a host's connection.
func (r *variableReader) findFiles(c *sshConnection, name string) {
	tokens := sync.OnceValue(func() *strings.Replacer { return c.tokens(name) })
	r.passOptions(c, name)
	find := func(names []fileName) [][]string {
		var all [][]string
		for _, f := range names {
			places, err := f.places(tokens())
			if r.check(f.from, err); err == nil {
				all = append(all, places)
			}
		}
		return all
	}
	for _, places := range find(c.keys) {
		c.KeyFiles = append(c.KeyFiles, existing(places))
	}
	if c.knownHosts != nil { // otherwise keep the program's value
		c.KnownHosts = slices.Concat(find(c.knownHosts)...)
	}
	if c.globalKnownHosts != nil {
		c.GlobalKnownHosts = slices.Concat(find(c.globalKnownHosts)...)
	}
	if strings.Contains(c.agent.text, "/") {
		for _, places := range find([]fileName{c.agent}) {
			c.Agent = places[0]
		}
	} else if c.agent.text != "" {
		c.Agent = c.agent.text // none, or the name of a variable
	}
}

// places resolves the name against the inventory's directory. If the file also exists in
// the working directory, where ssh and Ansible look, that path comes second.
func (f fileName) places(tokens *strings.Replacer) ([]string, error) {
	text, err := expandEnvironment(tokens.Replace(f.text))
	if err != nil {
		return nil, err
	}
	path, err := f.from.node.place.resolve(text)
	if err != nil {
		return nil, err
	}
	if !filepath.IsAbs(path) || filepath.IsAbs(text) || strings.HasPrefix(text, "~") {
		return []string{path}, nil
	}
	if here, err := filepath.Abs(text); err == nil && here != path && exists(here) {
		return []string{path, here}, nil
	}
	return []string{path}, nil
}

// existing chooses among the results of [fileName.places].
func existing(places []string) string {
	if len(places) > 1 && !exists(places[0]) {
		return places[1]
	}
	return places[0]
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// tokens returns a replacer for the tokens of ssh_config(5).
func (c *sshConnection) tokens(name string) *strings.Replacer {
	pairs := []string{"%%", "%", "%n", name}
	address := name
	if c.Address != "" {
		address = c.Address
	}
	alias := address
	if c.HostKeyAlias != "" {
		alias = c.HostKeyAlias
	}
	port := 22
	if c.Port != 0 {
		port = c.Port
	}
	pairs = append(pairs, "%h", address, "%k", alias, "%p", strconv.Itoa(port))
	if home, err := os.UserHomeDir(); err == nil {
		pairs = append(pairs, "%d", home)
	}
	if host, err := os.Hostname(); err == nil {
		short, _, _ := strings.Cut(host, ".")
		pairs = append(pairs, "%l", host, "%L", short)
	}
	remote := c.User
	if me, err := user.Current(); err == nil {
		pairs = append(pairs, "%u", me.Username, "%i", me.Uid)
		if remote == "" {
			remote = me.Username
		}
	}
	return strings.NewReplacer(append(pairs, "%r", remote)...)
}

var environmentVariable = regexp.MustCompile(`\$\{[^}]*\}`)

// expandEnvironment replaces ${NAME}, which must be set.
func expandEnvironment(s string) (string, error) {
	var missing error
	s = environmentVariable.ReplaceAllStringFunc(s, func(v string) string {
		value, ok := os.LookupEnv(v[2 : len(v)-1])
		if !ok {
			missing = unsupported{fmt.Errorf("%s is not set in the environment", v)}
		}
		return value
	})
	return s, missing
}

// resolve expands "~" and resolves a relative path against the inventory's directory.
func (p place) resolve(file string) (string, error) {
	if file == "~" || strings.HasPrefix(file, "~/") {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", fmt.Errorf("%s: %w", file, err)
		}
		return filepath.Join(home, file[1:]), nil
	}
	if strings.HasPrefix(file, "~") {
		return "", unsupported{fmt.Errorf("%s: only ~/ is expanded, not the home of another user", file)}
	}
	if filepath.IsAbs(file) || p.base == "" {
		return file, nil
	}
	return filepath.Abs(filepath.Join(p.base, file)) // local shells have a different working directory
}
