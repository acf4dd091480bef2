package cmdtree

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// without returns a valid command line without the named flags, which have no shorthand, and
// their values. The rest stays as it was typed.
func without(args []string, flags *pflag.FlagSet, names ...string) (rest []string) {
	for len(args) > 0 && args[0] != "--" {
		name, words := flagAt(args[0], flags)
		words = min(words, len(args))
		if !slices.Contains(names, name) {
			rest = append(rest, args[:words]...)
		}
		args = args[words:]
	}
	return append(rest, args...)
}

// index returns the position of a word that is not the value of a flag, or len(args).
func index(args []string, flags *pflag.FlagSet, word string) (i int) {
	for i < len(args) && args[i] != word {
		_, words := flagAt(args[i], flags)
		i += words
	}
	return min(i, len(args))
}

// flagAt returns the name in a word that is a long flag, and 2 if the next word is a value.
func flagAt(word string, flags *pflag.FlagSet) (name string, words int) {
	takesValue := func(f *pflag.Flag) bool { return f != nil && f.NoOptDefVal == "" }
	if long, ok := strings.CutPrefix(word, "--"); ok {
		name, _, joined := strings.Cut(long, "=")
		if !joined && takesValue(flags.Lookup(name)) {
			return name, 2
		}
		return name, 1
	}
	for i := 1; i < len(word) && word[0] == '-' && word[i] != '='; i++ {
		if takesValue(flags.ShorthandLookup(word[i : i+1])) {
			if i == len(word)-1 {
				return "", 2
			}
			break
		}
	}
	return "", 1
}
