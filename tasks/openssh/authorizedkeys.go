package openssh

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// AuthorizedKeys manages the keys in a user's ~/.ssh/authorized_keys. It
// creates the file and directory if needed, and restricts both to the user.
//
// Existing keys get their options and comment updated in place, and duplicates
// are removed. Plan returns an [UnsafeError] if sshd would not trust the file,
// for example because the home directory is writable by others, or if ~/.ssh or
// the file is a link or has another owner. An earlier file task can fix that.
// Debian's sshd allows write access for the user's private group, and a task
// that only removes keys accepts a home directory of any mode.
//
// sshd must be configured to read the file; see AuthorizedKeysFile in
// sshd_config(5). By default it also reads ~/.ssh/authorized_keys2, so the task
// removes its keys from there, or all keys with Exclusive.
//
// A missing user or home directory satisfies the task if Keys is empty.
type AuthorizedKeys struct {
	User string

	// Keys holds lines in *.pub format, optionally preceded by options. A key
	// without a comment keeps its existing one. A key may be repeated with
	// different options if the earlier line is restricted, as with from="...":
	// sshd uses the first line that applies.
	Keys []string

	// Options applies to each key without options of its own, such as
	// `from="192.168.4.0/27"` or "no-port-forwarding"; see sshd(8). If it is
	// empty, existing options are removed.
	Options []string

	Absent    []string // keys to remove, in the same format as Keys
	Exclusive bool     // remove all other keys, but keep comments

	home string
}

var (
	_ tasks.Task    = AuthorizedKeys{}
	_ tasks.Sampler = AuthorizedKeys{}
)

// Validate checks the user name, keys and options.
func (a AuthorizedKeys) Validate() error {
	keys, err := a.keys()
	errs := []error{a.file().validate(), err}
	for _, line := range a.Absent {
		k, err := parseKey(line)
		errs = append(errs, err)
		if err == nil && slices.ContainsFunc(keys, k.same) {
			errs = append(errs, fmt.Errorf("%q is in both Keys and Absent", shortened(line)))
		}
	}
	if o := strings.Join(a.Options, ","); optionsOf(o) != o || strings.ContainsAny(o, "\x00\n\r") || strings.HasPrefix(o, "#") {
		errs = append(errs, fmt.Errorf("options %q must be a single word: quote values that contain spaces", o))
	}
	if len(a.Keys) == 0 && len(a.Absent) == 0 && !a.Exclusive {
		errs = append(errs, errors.New("set at least one of Keys, Absent and Exclusive"))
	}
	return errors.Join(errs...)
}

// keys returns the wanted keys with their options.
func (a AuthorizedKeys) keys() ([]key, error) {
	var keys []key
	var errs []error
	for _, line := range a.Keys {
		k, err := parseKey(line)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if k.options == "" {
			k.options = strings.Join(a.Options, ",")
		}
		if slices.ContainsFunc(keys, func(before key) bool { return before.hides(k) }) {
			errs = append(errs, fmt.Errorf("%q is listed twice", shortened(line)))
		}
		keys = append(keys, k)
	}
	return keys, errors.Join(errs...)
}

// same reports whether two keys are equal, ignoring options and comments.
func (k key) same(other key) bool { return k.blob == other.blob }

var (
	quoted = lazyregexp.New(`"(\\"|[^"])*"`)
	partly = lazyregexp.New(`(?i)(^|,)(from=|expiry-time=|cert-authority(,|$))`)
	signer = lazyregexp.New(`(?i)(^|,)cert-authority(,|$)`)
)

// hides reports whether k shadows a later line with the same key, because it is
// unrestricted or has the same options. A plain line does not match the
// certificates that a cert-authority line is for.
func (k key) hides(after key) bool {
	return k.same(after) && (k.options == after.options || !k.has(partly()) && !after.has(signer()))
}

// has reports whether one of the options matches, leaving out quoted values.
func (k key) has(option *regexp.Regexp) bool {
	return option.MatchString(quoted().ReplaceAllString(k.options, ""))
}

func (a AuthorizedKeys) file() dotFile {
	return dotFile{user: a.User, name: "authorized_keys", sshd: len(a.Keys) > 0, home: a.home}
}

// String returns "authorized keys of USER".
func (a AuthorizedKeys) String() string { return "authorized keys of " + a.User }

// Probe prints the modes of the home directory, ~/.ssh and the file, and the
// file's content.
func (a AuthorizedKeys) Probe() sh.Script { return a.file().probe() }

// Plan compares modes and content. It returns an [UnknownUserError] if there
// are keys to add and the user does not exist.
func (a AuthorizedKeys) Plan(got string) (tasks.Change, error) {
	if err := a.Validate(); err != nil {
		return tasks.Change{}, err
	}
	none := AuthorizedKeys{Absent: slices.Concat(a.Keys, a.Absent), Exclusive: a.Exclusive}
	return a.file().plan(got, a.rewrite, none.rewrite)
}

func (a AuthorizedKeys) rewrite(old string) string { return text.DropBOM(old, a.edit) }

func (a AuthorizedKeys) edit(old string) string {
	wanted, _ := a.keys() // already validated
	var b strings.Builder
	done := make([]bool, len(wanted))
	for line := range strings.Lines(old) {
		bare := strings.TrimSpace(line)
		k, err := readKey(bare)
		next := 0 // index of the next wanted line with this key
		for next < len(wanted) && (done[next] || !k.same(wanted[next])) {
			next++
		}
		switch {
		case bare == "" || bare[0] == '#':
			b.WriteString(line)
		case err != nil:
			if !a.Exclusive {
				b.WriteString(line)
			}
		case next < len(wanted):
			done[next] = true
			b.WriteString(wanted[next].inPlaceOf(k, line))
		case slices.ContainsFunc(wanted, k.same), a.Exclusive, a.unwanted(k):
		default:
			b.WriteString(line)
		}
	}
	edited := b.String()
	for i, k := range wanted {
		if !done[i] {
			edited = text.Append(edited, k.String())
		}
	}
	return text.Finish(old, edited)
}

func (a AuthorizedKeys) unwanted(k key) bool {
	return slices.ContainsFunc(a.Absent, func(line string) bool {
		other, err := parseKey(line)
		return err == nil && k.same(other)
	})
}

// inPlaceOf returns the line that replaces an existing entry.
func (k key) inPlaceOf(old key, line string) string {
	if k.comment == "" {
		k.comment = old.comment
	}
	if k == old {
		return line
	}
	return text.Like(line, k.String())
}

// Sample simulates a user with an empty home directory.
func (a AuthorizedKeys) Sample() (before, after string) { return a.file().sample(a.rewrite("")) }
