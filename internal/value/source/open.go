package source

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// Open resolves a value source. Other nodes are returned unchanged.
func (r *Resolver) Open(n value.Node) (value.Node, error) {
	if !n.IsSource() {
		return n, nil
	}
	val, err := r.fetch(n)
	if err == nil && val == "" {
		err = errors.New("it is empty")
	}
	if n.Kind != value.Vault && err != nil {
		err = fmt.Errorf("%s: %w", n.Pairs[0].Key, err)
	}
	return value.Node{Place: n.Place, Kind: value.Verbatim, Text: val, Secret: true}, err
}

func (r *Resolver) fetch(n value.Node) (string, error) {
	if r.Confined {
		return "", ErrConfined
	}
	if n.Kind == value.Vault {
		return r.vaulted(n.Text)
	}
	kind, given := n.Pairs[0].Key, n.Pairs[0].Value
	var words []string
	var word string
	var err error
	if kind == "command" {
		if err = decode.Into(given, &words); err == nil && len(words) == 0 {
			err = errors.New("expected a list of the program and its arguments")
		}
	} else if word, err = given.Scalar(); err == nil && word == "" {
		err = errors.New("its name is missing")
	}
	if err != nil {
		return "", err
	}
	base := given.Place.Base
	if kind == "file" {
		if word, err = given.Place.Resolve(word); err != nil {
			return "", err
		}
	}
	if kind == "__ansible_vault" {
		return r.vaulted(word)
	}
	read, lasting := func() (string, error) { return r.fromStore(word) }, false
	switch kind {
	case "env":
		value, err := fromEnvironment(word)
		r.Secrets.Add(value)
		return value, err
	case "file":
		if info, err := os.Stat(word); err == nil && !info.Mode().IsRegular() { // a pipe can be read only once
			read, lasting = func() (string, error) { return r.fromFile(word) }, true
			break
		}
		value, err := r.fromFile(word)
		r.Secrets.Add(value)
		return value, err
	case "secret":
		if r.RunSecret != nil { // not cached here: the next run may have another source
			value, err := r.RunSecret(word)
			r.Secrets.Add(value)
			return value, err
		}
	case "command":
		read = func() (string, error) { return r.fromCommand(words, base) }
	case "prompt":
		read, lasting = func() (string, error) { return r.fromPerson(word) }, true
	}
	return r.once(strings.Join(append([]string{kind, base, word}, words...), "\x00"), lasting, read)
}

func fromEnvironment(name string) (string, error) {
	value, ok := os.LookupEnv(name)
	if !ok {
		return "", fmt.Errorf("environment variable %s is not set", name)
	}
	return value, nil
}

func (r *Resolver) fromFile(path string) (string, error) {
	value, err := input.File(r.Context(), path, input.Secret)
	if err != nil {
		return "", err
	}
	value = input.Value(value)
	if len(value) > 0 && bytes.IndexByte(value, '\n') == len(value)-1 { // a key in PEM needs its last newline
		value = bytes.TrimSuffix(value[:len(value)-1], []byte("\r"))
	}
	return string(value), nil
}

func (r *Resolver) fromPerson(question string) (string, error) {
	if r.Options.Prompt == nil {
		return "", fmt.Errorf("cannot prompt for %q without a terminal", question)
	}
	return r.Options.Prompt(question)
}

func (r *Resolver) fromStore(name string) (string, error) {
	if r.Options.Secret == nil {
		return "", fmt.Errorf("cannot read %q without a secret store", name)
	}
	return r.Options.Secret(name)
}

// fromCommand runs a program on the control node.
func (r *Resolver) fromCommand(words []string, dir string) (string, error) {
	program := input.Program{Args: words, Dir: dir, Limit: input.Secret, Time: input.Patience, Confidential: true}
	printed, err := program.Output(r.Context())
	if err != nil {
		return "", fmt.Errorf("%s: %w", words[0], err)
	}
	value, ended := strings.CutSuffix(string(input.Value(printed)), "\n")
	if ended && !strings.Contains(value, "\n") {
		value = strings.TrimSuffix(value, "\r")
	}
	return value, nil
}
