package openssh

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// AuthorizedKeys wants a user to be able to log in with these keys: they are in
// ~/.ssh/authorized_keys, which only the user can read and write, as it is with
// ~/.ssh. Both are made if need be.
//
// A key that is there already gets the wanted options and comment where it
// stands; a second line with it goes. Plan returns an [UnsafeError] where sshd
// would not trust the file whatever is in it, as where others may write to the
// home directory, and where ~/.ssh or the file is a link or someone else's: a
// task about files can change that first.
//
// sshd must be configured to look there: AuthorizedKeysFile of sshd_config(5). By
// default it also reads ~/.ssh/authorized_keys2: the keys of this task are taken
// out of that file, and with Exclusive all others, too.
//
// A user who does not exist, or has no home directory, has no keys: that is as
// wanted if none are.
type AuthorizedKeys struct {
	User string

	// Keys are lines as in a *.pub file, perhaps with options before, as in
	// the file itself. A key without a comment keeps that which is there. A key
	// may come again with other options if the line before is not for every
	// client, as with from="...": sshd takes the first line that is for this one.
	Keys []string

	// Options are put before each key that has none of its own, e.g.
	// `from="192.168.4.0/27"` or "no-port-forwarding"; see sshd(8). Without
	// any, those that are there go.
	Options []string

	Absent    []string // keys that must not be there, as in Keys
	Exclusive bool     // no other keys; comments stay

	home string
}

var (
	_ tasks.Task    = AuthorizedKeys{}
	_ tasks.Sampler = AuthorizedKeys{}
)

// Validate reports a bad name, and keys and options that are none.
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

// same reports whether two keys are one, whatever their options and comments.
func (k key) same(other key) bool { return k.blob == other.blob }

var (
	quoted = regexp.MustCompile(`"(\\"|[^"])*"`)
	partly = regexp.MustCompile(`(?i)(^|,)(from=|expiry-time=|cert-authority(,|$))`)
)

// hides reports whether sshd never gets to a line of the same key that comes after
// this one, because this one is for all clients, or has the same options.
func (k key) hides(after key) bool {
	return k.same(after) && (k.options == after.options || !partly.MatchString(quoted.ReplaceAllString(k.options, "")))
}

func (a AuthorizedKeys) file() dotFile {
	return dotFile{user: a.User, name: "authorized_keys", sshd: true, home: a.home}
}

// String returns "authorized keys of USER".
func (a AuthorizedKeys) String() string { return "authorized keys of " + a.User }

// Probe prints the modes of home directory, ~/.ssh and file, and its text.
func (a AuthorizedKeys) Probe() sh.Script { return a.file().probe() }

// Plan compares modes and text. It returns an [UnknownUserError] if there is no
// such user to have a key.
func (a AuthorizedKeys) Plan(got string) (tasks.Change, error) {
	if err := a.Validate(); err != nil {
		return tasks.Change{}, err
	}
	none := AuthorizedKeys{Absent: slices.Concat(a.Keys, a.Absent), Exclusive: a.Exclusive}
	return a.file().plan(got, a.rewrite, none.rewrite)
}

func (a AuthorizedKeys) rewrite(old string) string {
	wanted, _ := a.keys() // which Validate has found to be good
	var b strings.Builder
	done := make([]bool, len(wanted))
	for line := range strings.Lines(old) {
		bare := strings.TrimSpace(line)
		k, err := parseKey(bare)
		next := 0 // of the lines that are wanted with this key, in their order
		for next < len(wanted) && (done[next] || !k.same(wanted[next])) {
			next++
		}
		switch {
		case bare == "" || bare[0] == '#':
			b.WriteString(terminated(line))
		case err != nil:
			if !a.Exclusive {
				b.WriteString(terminated(line))
			}
		case next < len(wanted):
			done[next] = true
			b.WriteString(wanted[next].inPlaceOf(k, line))
		case slices.ContainsFunc(wanted, k.same), a.Exclusive, a.unwanted(k):
		default:
			b.WriteString(terminated(line))
		}
	}
	for i, k := range wanted {
		if !done[i] {
			b.WriteString(k.String() + "\n")
		}
	}
	if b.String() == old+"\n" {
		return old // only the last line feed is missing
	}
	return b.String()
}

func (a AuthorizedKeys) unwanted(k key) bool {
	return slices.ContainsFunc(a.Absent, func(line string) bool {
		other, err := parseKey(line)
		return err == nil && k.same(other)
	})
}

// inPlaceOf returns the line of a key for that which the file has.
func (k key) inPlaceOf(old key, line string) string {
	if k.comment == "" {
		k.comment = old.comment
	}
	if k == old {
		return terminated(line)
	}
	return k.String() + "\n"
}

// terminated returns a line with its line feed, which the last one may lack.
func terminated(line string) string { return strings.TrimSuffix(line, "\n") + "\n" }

// Sample is of a user with a home directory and nothing in it.
func (a AuthorizedKeys) Sample() (before, after string) { return a.file().sample(a.rewrite("")) }
