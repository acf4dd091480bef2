package plan

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// KeyName is the name of the secret with which hrun signs plans.
const KeyName = "plan-key"

// UntrustedError reports that a plan was rejected because another user may have written
// or altered it.
type UntrustedError struct{ Why string }

func (e *UntrustedError) Error() string { return e.Why }

// Trust is the policy by which "hrun apply" accepts a saved plan.
//
// An inventory and variables can run programs on the control node, and send its files and
// passwords to any host. So they must come from a signed plan, or from the caller. The one
// exception is a plan of format 1, which has no signature: it is accepted until the key
// exists, but may not run programs.
type Trust struct {
	// Secrets holds the secret [KeyName]. Nil means the store next to the plan's inventory.
	Secrets secrets.Source

	// OwnInventory says that the caller chooses the inventory, as with -i, and does not use
	// [Plan.Inventory], [Plan.Dir] or [Plan.Config].
	OwnInventory bool

	// OwnVariables says that the caller supplies all of [Plan.Extra] itself, as with -e.
	OwnVariables bool

	// Warn, if set, is called when a plan is accepted without a verified signature.
	Warn func(message string)
}

// Load checks a plan from [ReadSigned] and, if it is trusted, returns the inventory that
// load reads. load must use the context that it is given, for example as the Context of
// [inventory.Sources]: it keeps the inventory from running programs that the signature
// does not cover.
//
// The error is an [*UntrustedError], or that of load. The latter wraps a [*StaleError] if
// an inventory that has changed since the plan was saved tries to run a program.
func (t Trust) Load(ctx context.Context, p Plan, s Signature, load func(context.Context) (*inventory.Inventory, error)) (*inventory.Inventory, error) {
	watch, err := t.verify(ctx, p, s, func(uid uint32) bool { return fileowner.Trusted(int(uid)) })
	if err != nil {
		return nil, err
	}
	if watch.Program == nil {
		return load(ctx)
	}
	inv, err := load(input.WithWatch(ctx, watch))
	if err != nil {
		return nil, err
	}
	if s.IsZero() && reroutes(inv.Hosts()) {
		return nil, &UntrustedError{"the plan is not signed, and sets ansible_connection: " + supplyInputs}
	}
	return inv, nil
}

const supplyInputs = "name the inventory with -i, and repeat each -e of the plan"

// verify returns the restrictions on a plan's inventory, or an error if another user may
// have written the plan.
func (t Trust) verify(ctx context.Context, p Plan, s Signature, trusted func(uid uint32) bool) (input.Watch, error) {
	reject := func(format string, args ...any) (input.Watch, error) {
		return input.Watch{}, &UntrustedError{fmt.Sprintf(format, args...)}
	}
	store := secrets.Beside(paths.FirstDir(p.Inventory))
	// An altered plan can name an inventory with a key that its author knows.
	if file := filepath.Join(store, KeyName); !t.OwnInventory && foreign([]string{file, file + ".age"}, trusted) {
		return reject("the secret %q of the plan's inventory belongs to another user: name the inventory with -i if it is yours", KeyName)
	}
	if t.Secrets == nil {
		if t.OwnInventory { // the plan must not choose its own key
			return input.Watch{}, errors.New("plan.Trust: OwnInventory requires Secrets")
		}
		t.Secrets = secrets.New(store, true)
	}
	key, err := t.Secrets.Read(ctx, KeyName)
	missing := errors.Is(err, fs.ErrNotExist)
	if missing {
		err = fmt.Errorf("the inventory has no secret %q", KeyName)
	}
	switch {
	case err != nil && t.OwnInventory && t.OwnVariables:
		t.warn(fmt.Sprintf("cannot verify the plan's signature: %v", err))
	case missing && s.IsZero() && !t.OwnInventory && foreign(p.Inventory, trusted):
		return reject("the plan is not signed, and its inventory belongs to another user: name the inventory with -i if you trust it")
	// Anyone can make a plan look old, so naming the inventory opts out of that exception.
	case missing && s.IsZero() && !t.OwnVariables && (t.OwnInventory || !predatesSigning(p)):
		return reject("the plan is not signed: %s", supplyInputs)
	case missing && s.IsZero():
		t.warn("the plan is not signed: it comes from an earlier version of hrun, or was tampered with; programs that only the plan refers to will not run")
		return input.Watch{Program: func([]string) error {
			return &UntrustedError{"an unsigned plan may not run programs: " + supplyInputs}
		}}, nil
	case err != nil:
		return reject("cannot verify the plan's signature: %v; %s", err, supplyInputs)
	case s.IsZero():
		return reject("the plan is not signed, although its inventory has the secret %q", KeyName)
	case !s.By(key):
		return reject("the plan was altered, or signed with a key other than the secret %q of this inventory", KeyName)
	case !t.OwnInventory:
		return unchanged(p, key), nil
	}
	return input.Watch{}, nil
}

func (t Trust) warn(message string) {
	if t.Warn != nil {
		t.Warn(message)
	}
}

// predatesSigning reports whether a version that did not sign can have written the plan.
func predatesSigning(p Plan) bool {
	return p.Format == 1 && p.Files == nil && p.Dir == "" && p.Config == ""
}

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
func unchanged(p Plan, key sh.Secret) input.Watch {
	var read input.Checksums
	return input.Watch{File: read.Add, Program: func([]string) error {
		for path, sum := range read.All() {
			if p.Files[path] != Digest(key, path, sum) {
				return &StaleError{Hosts: printable.Text(path) + " has changed since the plan was created, and may not run programs; pass -i to allow it"}
			}
		}
		return nil
	}}
}

// foreign reports whether one of the files or links belongs to a user who is not trusted.
func foreign(files []string, trusted func(uid uint32) bool) bool {
	return slices.ContainsFunc(files, func(file string) bool {
		info, err := os.Lstat(file)
		if err != nil {
			return false
		}
		stat, ok := info.Sys().(*syscall.Stat_t)
		return ok && !trusted(stat.Uid)
	})
}
