package sshargs

import (
	"cmp"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/internal/value"
)

// File is a path in ssh_config(5) syntax, with tokens such as %h and environment
// variables.
type File struct {
	From Variable // the variable that contains it
	Text string
}

// fileNames splits several names.
func fileNames(from Variable, text string) []File {
	if strings.EqualFold(strings.TrimSpace(text), "none") {
		return []File{{from, os.DevNull}}
	}
	split, err := shellwords.Split(text, false)
	if err != nil {
		split = strings.Fields(text)
	}
	all := make([]File, len(split))
	for i, name := range split {
		all[i] = File{from, name}
	}
	return all
}

// Unquote removes ssh_config quotes.
func Unquote(s string) string {
	if len(s) > 1 && s[0] == '"' && s[len(s)-1] == '"' {
		return s[1 : len(s)-1]
	}
	return s
}

// Places resolves the name against the inventory's directory. If the file also exists in
// the working directory, where ssh and Ansible look, that path comes second.
func (f File) Places(tokens *strings.Replacer) ([]string, error) {
	text, err := expandEnvironment(tokens.Replace(f.Text))
	if err != nil {
		return nil, err
	}
	path, err := f.From.Place.Resolve(text)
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

// Existing chooses among the results of [File.Places].
func Existing(places []string) string {
	if len(places) > 1 && !exists(places[0]) {
		return places[1]
	}
	return places[0]
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// Target is the host that a connection goes to. Only Name is required.
type Target struct {
	Name, Address, User, HostKeyAlias string
	Port                              int
}

// Tokens returns a replacer for the tokens of ssh_config(5).
func (t Target) Tokens() *strings.Replacer {
	address := cmp.Or(t.Address, t.Name)
	pairs := []string{"%%", "%", "%n", t.Name, "%h", address, "%k", cmp.Or(t.HostKeyAlias, address), "%p", strconv.Itoa(cmp.Or(t.Port, 22))}
	if home, err := os.UserHomeDir(); err == nil {
		pairs = append(pairs, "%d", home)
	}
	if host, err := os.Hostname(); err == nil {
		short, _, _ := strings.Cut(host, ".")
		pairs = append(pairs, "%l", host, "%L", short)
	}
	remote := t.User
	if me, err := user.Current(); err == nil {
		pairs = append(pairs, "%u", me.Username, "%i", me.Uid)
		if remote == "" {
			remote = me.Username
		}
	}
	return strings.NewReplacer(append(pairs, "%r", remote)...)
}

var environmentVariable = lazyregexp.New(`\$\{[^}]*\}`)

// expandEnvironment replaces ${NAME}, which must be set.
func expandEnvironment(s string) (string, error) {
	var missing error
	s = environmentVariable().ReplaceAllStringFunc(s, func(v string) string {
		val, ok := os.LookupEnv(v[2 : len(v)-1])
		if !ok {
			missing = value.Unsupported(fmt.Errorf("%s is not set in the environment", v))
		}
		return val
	})
	return s, missing
}
