package runner

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Selection is a set of hosts for commands and facts. Unlike [Client.Exec] and
// [Client.Facts], its methods deliver each host's result as it arrives, one at a time.
// They take reporters, which get the events besides Options.Reporter.
type Selection struct {
	request *request
	names   []string
}

// Select returns the hosts that match both the pattern and Options.Limit, and reads their
// passwords. A pattern that matches no host is an [*inventory.NoMatchError], and a limit
// that leaves none a [*NoHostError].
func (c *Client) Select(ctx context.Context, pattern string) (*Selection, error) {
	q, err := c.request(ctx, true)
	if err != nil {
		return nil, err
	}
	inv := q.inventory(ctx)
	hosts, err := inv.Match(pattern)
	if err != nil {
		return nil, q.abort(err)
	}
	var names, excluded []string
	for _, h := range hosts {
		if q.includes(h.Name) {
			names = append(names, h.Name)
		} else {
			excluded = append(excluded, h.Name)
		}
	}
	if names == nil {
		return nil, q.abort(&NoHostError{Limit: q.options.Limit, Hosts: excluded})
	}
	if err := q.prepareLogins(ctx, inv, names); err != nil {
		return nil, err
	}
	q.secrets.ReadAll(ctx)
	return &Selection{request: q, names: names}, nil
}

// Hosts returns the names of the hosts.
func (s *Selection) Hosts() []string { return slices.Clone(s.names) }

func (s *Selection) hosts(ctx context.Context) []inventory.Host {
	inv := s.request.inventory(ctx)
	hosts := make([]inventory.Host, len(s.names))
	for i, name := range s.names {
		hosts[i], _ = inv.Host(name)
	}
	return hosts
}

// Exec runs a shell command on every host. Failures of hosts are in their results: the
// error is that of the context, or a panic in a callback.
func (s *Selection) Exec(ctx context.Context, command sh.Script, each func(ExecResult), also ...report.Reporter) error {
	engine := s.request.engine(ctx, false, nil, s.request.reporter(also))
	err := engine.Exec(ctx, s.hosts(ctx), command, each)
	if err != nil && err == ctx.Err() {
		err = fault.Canceled(ctx)
	}
	return newRunError(err)
}

// Dial connects to one of the selected hosts, with the bastion, keys and dialers that a run
// would use. It is for work that needs a shell's own streams, such as piping a backup; for a
// plain command, use [Selection.Exec]. The caller must close the connection.
//
// It takes no lock, so a run may change the host meanwhile, and [transport.Conn.Upload] is
// not safe to call. What passes through the connection is neither masked nor reported.
//
// The context and Options.DialTimeout bound the login only. A host outside the selection is
// an [*inventory.NoMatchError]; any other error is that of the host's passwords or of its
// dialer, masked. Unlike those of the other methods, neither is a [*RunError].
func (s *Selection) Dial(ctx context.Context, host string) (transport.Conn, error) {
	q := s.request
	i := slices.Index(s.names, host)
	if i < 0 {
		return nil, &inventory.NoMatchError{Pattern: host}
	}
	h, err := s.hosts(ctx)[i].WithPasswords()
	if err != nil {
		return nil, q.mask.Error(err)
	}
	q.mask.AddHost(h)
	dialer := q.dialer(ctx)
	ctx, cancel := fault.Within(ctx, cmp.Or(max(q.options.DialTimeout, 0), engine.DefaultDialTimeout)+transport.RouteOf(ctx, dialer, h).Timeout)
	defer cancel()
	conn, err := dialer.Dial(ctx, h)
	return conn, q.mask.Error(err)
}

// Facts asks every host for the facts, in one round trip. The error covers the hosts and
// facts that failed.
func (s *Selection) Facts(ctx context.Context, asked []facts.Described, each func(report.Facts), also ...report.Reporter) error {
	var needs []recipes.Need
	for _, h := range s.hosts(ctx) {
		for _, f := range asked {
			needs = append(needs, recipes.Need{Host: h, Name: f.Name, Probe: f.Probe})
		}
	}
	var invalid inbox[error]
	engine := s.request.engine(ctx, true, nil, s.request.reporter(also))
	_, err := engine.Gather(ctx, needs, func(host string, known recipes.Facts) {
		said := report.Facts{Host: host}
		for _, f := range asked {
			printed, ok := known.Fact(host, f.Name)
			if !ok {
				continue
			}
			if value, err := f.JSON(printed); err != nil {
				invalid.add(&FactError{Host: host, Err: s.request.mask.MaskError(err)})
			} else {
				said.Facts = append(said.Facts, report.Fact{Name: f.Name, Value: value})
			}
		}
		if said.Facts != nil {
			s.maskFacts(said.Facts)
			each(said)
		}
	})
	return newRunError(append(invalid.all(), err)...)
}

var stringInJSON = lazyregexp.New(`"(?:[^"\\]|\\.)*"`)

// maskFacts masks secrets in strings only, so that the values remain JSON.
func (s *Selection) maskFacts(said []report.Fact) {
	masked := s.request.mask.Text
	var all strings.Builder
	for _, f := range said {
		all.Write(f.Value)
	}
	if text := all.String(); masked(text) == text { // the usual case, and much faster
		return
	}
	for i, f := range said {
		said[i].Value = stringInJSON().ReplaceAllFunc(f.Value, func(quoted []byte) []byte {
			var text string
			if json.Unmarshal(quoted, &text) == nil && masked(text) != text {
				quoted, _ = json.Marshal(masked(text)) // a string always encodes
			}
			return quoted
		})
	}
}
