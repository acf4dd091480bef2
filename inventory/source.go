package inventory

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/input"
)

// sourceKinds are the keys that mark a value source. The last is how ansible-inventory
// prints a !vault value.
var sourceKinds = []string{"env", "file", "command", "prompt", "secret", "__ansible_vault"}

// isSource reports whether the node is a value source.
func (n node) isSource() bool {
	return n.kind == vault || n.kind == mapping && n.form != computed && len(n.pairs) == 1 && slices.Contains(sourceKinds, n.pairs[0].key)
}

// ciphertext returns a value that ansible-vault has encrypted, and whether n is one.
func (n node) ciphertext() (string, bool) {
	if n.kind == mapping && n.isSource() && n.pairs[0].key == "__ansible_vault" {
		return n.pairs[0].value.text, true
	}
	return n.text, n.kind == vault
}

// open resolves a value source. Other nodes are returned unchanged.
func (k *keeper) open(n node) (node, error) {
	if !n.isSource() {
		return n, nil
	}
	value, err := k.fetch(n)
	if err == nil && value == "" {
		err = errors.New("it is empty")
	}
	if n.kind != vault && err != nil {
		err = fmt.Errorf("%s: %w", n.pairs[0].key, err)
	}
	return node{place: n.place, kind: verbatim, text: value, secret: true}, err
}

func (k *keeper) fetch(n node) (string, error) {
	if k.confined {
		return "", errConfined
	}
	if n.kind == vault {
		return k.vaulted(n.text)
	}
	kind, given := n.pairs[0].key, n.pairs[0].value
	var words []string
	var word string
	var err error
	if kind == "command" {
		if err = decodeNode(given, &words); err == nil && len(words) == 0 {
			err = errors.New("expected a list of the program and its arguments")
		}
	} else if word, err = given.scalar(); err == nil && word == "" {
		err = errors.New("its name is missing")
	}
	if err != nil {
		return "", err
	}
	base := given.place.base
	if kind == "file" {
		if word, err = given.place.resolve(word); err != nil {
			return "", err
		}
	}
	if kind == "__ansible_vault" {
		return k.vaulted(word)
	}
	read, lasting := func() (string, error) { return k.fromStore(word) }, false
	switch kind {
	case "env":
		value, err := fromEnvironment(word)
		k.know(value)
		return value, err
	case "file":
		if info, err := os.Stat(word); err == nil && !info.Mode().IsRegular() { // a pipe can be read only once
			read, lasting = func() (string, error) { return k.fromFile(word) }, true
			break
		}
		value, err := k.fromFile(word)
		k.know(value)
		return value, err
	case "secret":
		if k.runSecret != nil { // not cached here: the next run may have another source
			value, err := k.runSecret(word)
			k.know(value)
			return value, err
		}
	case "command":
		read = func() (string, error) { return k.fromCommand(words, base) }
	case "prompt":
		read, lasting = func() (string, error) { return k.fromPerson(word) }, true
	}
	return k.once(strings.Join(append([]string{kind, base, word}, words...), "\x00"), lasting, read)
}

func fromEnvironment(name string) (string, error) {
	value, ok := os.LookupEnv(name)
	if !ok {
		return "", fmt.Errorf("environment variable %s is not set", name)
	}
	return value, nil
}

func (k *keeper) fromFile(path string) (string, error) {
	value, err := input.File(k.context(), path, input.Secret)
	if err != nil {
		return "", err
	}
	if value = input.Value(value); len(value) > 0 && bytes.IndexByte(value, '\n') == len(value)-1 { // a key in PEM needs its last newline
		value = bytes.TrimSuffix(value[:len(value)-1], []byte("\r"))
	}
	return string(value), nil
}

func (k *keeper) fromPerson(question string) (string, error) {
	if k.from.Prompt == nil {
		return "", fmt.Errorf("cannot prompt for %q without a terminal", question)
	}
	return k.from.Prompt(question)
}

func (k *keeper) fromStore(name string) (string, error) {
	if k.from.Secret == nil {
		return "", fmt.Errorf("cannot read %q without a secret store", name)
	}
	return k.from.Secret(name)
}
