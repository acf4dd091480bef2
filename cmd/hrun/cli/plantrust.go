package cli

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"unicode"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// planKey is the name of the secret that signs plans.
const (
	planKey     = "plan-key"
	planKeySize = 32 // bytes
)

// readFiles are the files that an inventory was read from, each with its SHA-256.
// The zero value is ready for use, and safe for concurrent use.
type readFiles struct {
	mu  sync.Mutex
	all map[string][sha256.Size]byte
}

func (r *readFiles) add(path string, data []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[string][sha256.Size]byte{}
	}
	r.all[whole(path)] = sha256.Sum256(data)
}

func (r *readFiles) digests(key sh.Secret) map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := map[string]string{}
	for path, sum := range r.all {
		all[path] = plan.Digest(key, path, sum)
	}
	return all
}

// whole returns the absolute path if possible.
func whole(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		return absolute
	}
	return path
}

// UntrustedError reports that a plan was rejected because another user may have written
// or altered it.
type UntrustedError struct{ Why string }

func (e *UntrustedError) Error() string {
	return e.Why + "; nothing was changed. If you trust the plan, --unsigned applies it"
}

// trust returns an error if another user may have written the plan. An inventory and
// variables can run programs on this machine, and send its files and passwords to any
// host. So they must come from a signed plan or from the command line: named says that
// the command line has the inventory, and repeated that it has all variables. Plans of
// versions that did not sign are applied without running programs, until the store has
// a key. Anyone can make a plan look like one of those, so naming the inventory opts out.
func (p *Program) trust(ctx context.Context, f *applyFlags, made plan.Plan, signature plan.Signature, named, repeated bool) error {
	if !named && foreignKey(f.files, trustedUsers()) {
		return &UntrustedError{fmt.Sprintf("the secret %q of the plan's inventory belongs to another user: name the inventory with -i if it is yours", planKey)}
	}
	key, err := p.source(f.files).Read(ctx, planKey)
	missing := errors.Is(err, fs.ErrNotExist)
	if missing {
		err = fmt.Errorf("the inventory has no secret %q", planKey)
	}
	switch {
	case err != nil && named && repeated:
		p.warn(fmt.Sprintf("cannot verify the plan's signature: %v", err))
	case missing && signature.IsZero() && !named && foreign(f.files, trustedUsers()):
		return &UntrustedError{"the plan is not signed, and its inventory belongs to another user: name the inventory with -i if you trust it"}
	case missing && signature.IsZero() && !repeated && (named || !predatesSigning(made)):
		return &UntrustedError{"the plan is not signed: name the inventory with -i, and repeat each -e of the plan"}
	case missing && signature.IsZero():
		p.warn("the plan is not signed: it comes from an earlier version of hrun, or was tampered with; programs that only the plan refers to will not run")
		f.watch.Program = func([]string) error { return errUnsigned }
	case err != nil:
		return &UntrustedError{fmt.Sprintf("cannot verify the plan's signature: %v; name the inventory with -i, and repeat each -e of the plan", err)}
	case signature.IsZero():
		return &UntrustedError{fmt.Sprintf("the plan is not signed, although its inventory has the secret %q", planKey)}
	case !signature.By(key):
		return &UntrustedError{fmt.Sprintf("the plan was altered, or signed with a key other than the secret %q of this inventory", planKey)}
	case !named:
		f.watch = unchanged(made, key)
	}
	return nil
}

// predatesSigning reports whether a version that did not sign can have written the plan.
func predatesSigning(made plan.Plan) bool {
	return made.Format == 1 && made.Files == nil && made.Dir == "" && made.Config == ""
}

// errUnsigned keeps a plan that is not signed from running programs on this machine.
var errUnsigned = &UntrustedError{"an unsigned plan may not run programs: name the inventory with -i, and repeat each -e of the plan"}

// reroutes reports whether -e sets a host's connection type, or may do so through a
// template. That could redirect its tasks to the control node.
func reroutes(hosts []inventory.Host) bool {
	return slices.ContainsFunc(hosts, func(h inventory.Host) bool {
		v := h.Vars["ansible_connection"]
		return v.Source == "-e" || jinja.IsTemplate(v.String())
	})
}

// unchanged lets a plan's inventory run programs only if none of its files has changed
// since the plan was created.
func unchanged(made plan.Plan, key sh.Secret) input.Watch {
	var read readFiles
	return input.Watch{File: read.add, Program: func([]string) error {
		for path, digest := range read.digests(key) {
			if made.Files[path] != digest {
				return &plan.DriftError{Hosts: printable(path) + " has changed since the plan was created, and may not run programs; pass -i to allow it"}
			}
		}
		return nil
	}}
}

// repeated returns the -e arguments that are not in the plan, and whether all of the
// plan's were given.
func repeated(given, plans []string) (others []string, all bool) {
	left := slices.Clone(plans)
	for _, assignment := range given {
		if path, ok := strings.CutPrefix(strings.TrimSpace(assignment), "@"); ok {
			assignment = "@" + whole(path) // plans store absolute paths
		}
		if !slices.Contains(plans, assignment) {
			others = append(others, assignment)
		}
		left = slices.DeleteFunc(left, func(l string) bool { return l == assignment })
	}
	return others, len(left) == 0
}

// trustedUsers returns the users whose keys are trusted: root, this user, the one who
// called sudo, and the owner of the working directory, because in a container a checkout
// often belongs to another user.
func trustedUsers() []int {
	trusted := []int{0, os.Geteuid(), owner(".")}
	if sudo, err := strconv.Atoi(os.Getenv("SUDO_UID")); err == nil && os.Geteuid() == 0 {
		trusted = append(trusted, sudo)
	}
	return trusted
}

// foreignKey reports whether the key beside the inventories belongs to a user who is not
// trusted: an altered plan can name an inventory with a key that its author knows.
func foreignKey(inventories []string, trusted []int) bool {
	key := filepath.Join(secrets.Beside(directoryOf(inventories)), planKey)
	return foreign([]string{key, key + ".age"}, trusted)
}

// foreign reports whether one of the files belongs to a user who is not trusted.
func foreign(files []string, trusted []int) bool {
	return slices.ContainsFunc(files, func(file string) bool {
		uid := owner(file)
		return uid >= 0 && !slices.Contains(trusted, uid)
	})
}

// owner returns the user who owns a file or a link, or -1 if there is none.
func owner(path string) int {
	info, err := os.Lstat(path)
	if err != nil {
		return -1
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(stat.Uid)
	}
	return -1
}

// tellPlan prints a plan's header, before any file that it refers to is read.
func (p *Program) tellPlan(f *applyFlags, made plan.Plan) {
	out := p.Stdout
	if f.json() {
		out = p.Stderr
	}
	line := func(title string, values ...string) {
		for _, value := range values {
			if value != "" {
				_, _ = fmt.Fprintf(out, "%-9s  %s\n", title, p.masked(printable(value)))
			}
			title = ""
		}
	}
	line("plan", strings.Join(made.Recipes, " ")+", made "+made.Made.UTC().Format("2006-01-02 15:04 MST"))
	line("inventory", f.files...)
	line("limit", made.Limit)
	line("tags", strings.Join(made.Tags, ", "))
	line("skip-tags", strings.Join(made.SkipTags, ", "))
	line("stages", made.Stages...)
	line("variables", made.Extra...)
	_, _ = fmt.Fprintln(out)
}

// printable quotes text that contains control characters.
func printable(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}
