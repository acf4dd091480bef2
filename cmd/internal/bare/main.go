// Command bare tries targets of mage on systems that have nothing but Go and git: minimal
// containers of Debian 12 and 13, as root without sudo, and as a user whose sudo asks for a
// password. It lists its parts, or runs a selection, which needs root:
//
//	go run ./cmd/internal/bare bookworm/root/cluster
//
// What it tries is the last commit. The containers share this machine's network.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/cmd/internal/parts"
)

// table has a part for each release, account and job; its work is the arguments of mage. The
// slow tests come in two halves, because such a system also has to build Temporal's server.
const table = `
bookworm/root/cluster   ~7   cluster:up cluster:verify cluster:down
bookworm/root/test      ~15  test
bookworm/root/packages  ~22  test -run=packages
bookworm/root/labs      ~20  test -run=labs
bookworm/user/cluster   ~7   cluster:up cluster:verify cluster:down
bookworm/user/test      ~15  test
bookworm/user/packages  ~23  test -run=packages
bookworm/user/labs      ~21  test -run=labs
trixie/root/cluster     ~7   cluster:up cluster:verify cluster:down
trixie/root/test        ~15  test
trixie/root/packages    ~22  test -run=packages
trixie/root/labs        ~20  test -run=labs
trixie/user/cluster     ~7   cluster:up cluster:verify cluster:down
trixie/user/test        ~15  test
trixie/user/packages    ~23  test -run=packages
trixie/user/labs        ~21  test -run=labs
`

func main() {
	ctx, stop := parts.UntilSignal()
	err := run(ctx, strings.Join(os.Args[1:], ","))
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, selection string) error {
	all, err := parts.Parse(table)
	if err != nil {
		return err
	}
	if selection == "" {
		return parts.List(os.Stdout, "bare", all)
	}
	selected, err := parts.Select(all, selection)
	if err != nil {
		return err
	}
	if os.Geteuid() != 0 {
		return errors.New("containers need root")
	}
	return parts.Run(ctx, os.Stdout, selected, try)
}

// try runs a part on a new system.
func try(ctx context.Context, p parts.Part) (err error) {
	name := strings.Split(p.Name, "/")
	s := system{suite: name[0], account: name[1]}
	defer func() { err = errors.Join(err, s.remove()) }()
	if err := s.make(); err != nil {
		return fmt.Errorf("making Debian %s: %w", s.suite, err)
	}
	defer context.AfterFunc(ctx, s.halt)()
	if err := s.run("cd hrun && go tool mage "+strings.Join(p.Work, " "), os.Stdout); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}
