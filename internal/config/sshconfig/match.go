package sshconfig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

// criterion is one condition of a Match line.
type criterion struct {
	name, argument string
	negated        bool
}

func parseCriteria(o Option) ([]criterion, error) {
	var all []criterion
	for args := o.Args; len(args) > 0; args = args[1:] {
		word, argument, joined := strings.Cut(args[0], "=")
		name, negated := strings.CutPrefix(strings.ToLower(word), "!")
		switch name {
		case "all", "canonical", "final":
		case "command", "exec", "host", "localnetwork", "localuser", "originalhost", "sessiontype", "tagged", "user", "version":
			if !joined {
				args = args[1:]
				if len(args) == 0 {
					return nil, o.Errorf("%s needs an argument", name)
				}
				argument = args[0]
			}
		default:
			return nil, o.Errorf("unknown criterion %q", word)
		}
		all = append(all, criterion{name, argument, negated})
	}
	if all == nil {
		return nil, o.Errorf("the criteria are missing")
	}
	return all, nil
}

// applies reports whether a section is for the host.
func (e *evaluation) applies(ctx context.Context, s section) (bool, error) {
	if s.head.Key == "host" {
		return matchAny(s.head.Args, e.name), nil
	}
	e.wantsFinal = e.wantsFinal || slices.Contains(s.criteria, criterion{name: "final"})
	for _, c := range s.criteria {
		met, err := e.meets(ctx, c)
		if err != nil {
			return false, s.head.Errorf("%s: %w", c.name, err)
		}
		if met == c.negated {
			return false, nil
		}
	}
	return true, nil
}

func (e *evaluation) meets(ctx context.Context, c criterion) (bool, error) {
	switch c.name {
	case "canonical", "final":
		return e.final, nil
	case "host":
		return MatchList(strings.ToLower(c.argument), strings.ToLower(e.HostName())), nil
	case "originalhost":
		return MatchList(strings.ToLower(c.argument), strings.ToLower(e.alias)), nil
	case "user":
		return MatchList(c.argument, e.User()), nil
	case "localuser":
		return MatchList(c.argument, localUser()), nil
	case "tagged":
		tag := e.Get("tag").Value()
		return tag == c.argument || tag != "" && MatchList(c.argument, tag), nil
	case "sessiontype":
		return MatchList(c.argument, "exec"), nil
	case "command":
		return MatchList(c.argument, "sh"), nil
	case "version":
		return MatchList(c.argument, "hrun"), nil
	case "localnetwork":
		return e.resolver.networks.get(ctx, c.argument, func() (bool, error) { return onNetwork(c.argument) })
	case "exec":
		command, err := e.command(c.argument)
		if err != nil {
			return false, err
		}
		return e.resolver.commands.get(ctx, command, func() (bool, error) { return succeeds(ctx, command) })
	}
	return true, nil // all
}

// Shell returns the shell in which ssh runs commands.
func Shell() string { return cmp.Or(os.Getenv("SHELL"), "/bin/sh") }

func succeeds(ctx context.Context, command string) (bool, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, input.Patience, fmt.Errorf("timed out after %s", input.Patience))
	defer cancel()
	p, err := input.Start(exec.Command(Shell(), "-c", command))
	if err == nil {
		err = p.Wait(ctx)
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		return false, nil
	}
	return err == nil, err
}

// onNetwork reports whether the control node has an address in one of the networks.
func onNetwork(list string) (bool, error) {
	own, err := net.InterfaceAddrs()
	if err != nil {
		return false, err
	}
	for text := range strings.SplitSeq(list, ",") {
		network, err := netip.ParsePrefix(text)
		if single, notSingle := netip.ParseAddr(text); notSingle == nil {
			network, err = single.Prefix(single.BitLen())
		}
		if err != nil {
			return false, fmt.Errorf("%q is not a network", text)
		}
		for _, a := range own {
			if p, err := netip.ParsePrefix(a.String()); err == nil && network.Contains(p.Addr()) {
				return true, nil
			}
		}
	}
	return false, nil
}
