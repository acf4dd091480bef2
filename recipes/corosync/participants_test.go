package corosync

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// onDisk returns what describe prints of the files of a cluster with the first n of the
// nodes a, b and c.
func onDisk(t *testing.T, key string, n int, edit func(*Member)) (Member, string) {
	var m Member
	for i, name := range []string{"a", "b", "c"}[:n] {
		m.Nodes = append(m.Nodes, Node{Name: name, ID: i + 1, Address: netip.AddrFrom4([4]byte{192, 0, 2, byte(i + 1)})})
	}
	if edit != nil {
		edit(&m)
	}
	body, err := m.WithDefaults().render()
	if err != nil {
		t.Fatal(err)
	}
	return m, "key " + key + "  -\nconfiguration\n" + body
}

func TestParticipants(t *testing.T) {
	type state = recipes.Answer
	of := func(key string, n int, edit func(*Member)) string { _, text := onDisk(t, key, n, edit); return text }
	runs := func(n int, text string) state {
		for id := n; id > 0; id-- {
			text = fmt.Sprintf("nodelist.node.%d.nodeid (u32) = %d\n", id-1, id) + text
		}
		return state{Printed: "running\n" + text}
	}
	stopped := func(text string) state { return state{Printed: "stopped pacemaker\n" + text} }
	with := func(line string, s state) state { s.Printed = line + "\n" + s.Printed; return s }
	out := func(s state) state { s.Excluded = true; return s }
	arbiter := func(m *Member) { m.Device = &Device{Address: netip.MustParseAddr("192.0.2.9")} }
	var (
		two, three = of("new", 2, nil), of("new", 3, nil)
		oldKey     = of("old", 2, nil)
		oldHash    = of("new", 2, func(m *Member) { m.CryptoHash = "sha1" })
		oldToken   = of("new", 2, func(m *Member) { m.TokenRetransmits = 5 })
		voter      = of("new", 2, arbiter) + daemonHeading + deviceHeading + "Tie-breaker:\tNode with lowest node ID\nAlgorithm:\tFifty-Fifty split\nQNetd host:\t192.0.2.9:5403\n"
		oldVoter   = strings.Replace(voter, "9:5403", "8:5403", 1)
		foreign    = oldHash + daemonHeading + cmapHeading + "actual node 1\nactual foreign "
		blank      = stopped("")
		dead       = state{Err: errors.New("no route")}
	)
	for _, tc := range []struct {
		name   string
		nodes  int // that stay; a third answer beyond them is a removed node's, or the arbiter's
		edit   func(*Member)
		states []state
		want   string
	}{
		{"new key", 2, nil, []state{runs(2, oldKey), runs(2, oldKey)}, ""},
		{"new key, one stopped", 2, nil, []state{runs(2, oldKey), stopped(oldKey)}, "a change of the key needs all nodes, but corosync is stopped on b"},
		{"new key, pacemaker stopped", 2, nil, []state{runs(2, oldKey), with("stopped pacemaker", runs(2, oldKey))}, "pacemaker is stopped on b"},
		{"new key, all stopped", 2, nil, []state{stopped(oldKey), stopped(oldKey)}, ""},
		{"new key, one dead", 2, nil, []state{runs(2, oldKey), dead}, "b is unreachable"},
		{"new key, one stopped and one dead", 2, nil, []state{stopped(oldKey), dead}, "b is unreachable"},
		{"new key, limited", 2, nil, []state{runs(2, oldKey), out(runs(2, oldKey))}, "the limit leaves out b"},
		{"new key, limited to the living", 2, nil, []state{runs(2, oldKey), out(dead)}, "the limit leaves out b"},
		{"new hash, one stopped", 2, nil, []state{stopped(oldHash), runs(2, oldHash)}, "a change of the transport needs all nodes, but corosync is stopped on a"},
		{"tuning, one stopped", 2, nil, []state{runs(2, oldToken), stopped(oldToken)}, ""},
		{"tuning, limited", 2, nil, []state{runs(2, oldToken), out(runs(2, oldToken))}, ""},
		{"repair of a stopped node", 2, nil, []state{runs(2, two), stopped(oldKey)}, ""},
		{"repair of one node, limited", 2, nil, []state{out(runs(2, two)), runs(2, oldKey)}, ""},
		{"start of one node beside a dead one", 2, nil, []state{stopped(two), dead}, ""},
		{"reinstalled node, limited", 2, nil, []state{out(runs(2, two)), blank}, ""},
		{"new cluster, limited", 2, nil, []state{blank, out(blank)}, ""},
		{"resumed", 2, nil, []state{with("pending", runs(2, two)), stopped(two)}, ""},
		{"resumed beside a dead node", 2, nil, []state{with("pending", runs(2, two)), dead}, ""},
		{"resumed, one stopped with old files", 2, nil, []state{with("pending", runs(2, two)), stopped(oldKey)}, "an unfinished change needs all nodes"},
		{"resumed, one stopped in maintenance mode", 2, nil, []state{runs(2, oldKey), with("passive", stopped(oldKey))}, ""},
		{"resumed, limited", 2, nil, []state{with("pending", runs(2, two)), out(with("pending", runs(2, two)))}, "an unfinished change needs all nodes, but the limit leaves out b"},
		{"growth", 3, nil, []state{runs(2, two), runs(2, two), blank}, ""},
		{"growth by a former node", 3, nil, []state{runs(2, two), runs(2, two), stopped(of("old", 3, nil))}, ""},
		{"growth, one stopped", 3, nil, []state{runs(2, two), stopped(two), blank}, "a change of the node list needs all nodes, but corosync is stopped on b"},
		{"growth, limited to the new node", 3, nil, []state{out(runs(2, two)), out(runs(2, two)), blank}, "the limit leaves out a, b"},
		{"growth, limited to the old nodes", 3, nil, []state{runs(2, two), runs(2, two), out(blank)}, "the limit leaves out c"},
		{"removal of a dead node", 2, nil, []state{runs(3, three), runs(3, three), out(dead)}, ""},
		{"removal, limited to those that stay", 2, nil, []state{runs(3, three), runs(3, three), out(runs(3, three))}, "the limit leaves out c"},
		{"removal, limited to the removed node", 2, nil, []state{out(runs(3, three)), out(runs(3, three)), runs(3, three)}, "the limit leaves out a, b"},
		{"new arbiter, one stopped", 2, arbiter, []state{runs(2, two), stopped(two), blank}, "a change of the quorum device needs all nodes"},
		{"new arbiter, outside the limit", 2, arbiter, []state{runs(2, two), runs(2, two), out(blank)}, "the limit leaves out c"},
		{"new key, arbiter outside the limit", 2, arbiter, []state{runs(2, of("old", 2, arbiter)), runs(2, of("old", 2, arbiter)), out(blank)}, ""},
		{"old arbiter in use", 2, arbiter, []state{runs(2, oldVoter), runs(2, oldVoter), out(blank)}, ""},
		{"old arbiter in use, limited", 2, arbiter, []state{runs(2, oldVoter), out(runs(2, oldVoter)), blank}, "the limit leaves out b"},
		{"old arbiter on one node, limited", 2, arbiter, []state{runs(2, oldVoter), out(runs(2, voter)), blank}, ""},
		{"old arbiter, unknown wording outside the limit", 2, arbiter, []state{runs(2, oldVoter), out(runs(2, strings.Replace(voter, "QNetd", "Other", 1))), blank}, "the limit leaves out b"},
		{"new key, one unreadable", 2, nil, []state{runs(2, oldKey), runs(2, oldKey+daemonHeading+cmapHeading+"unreadable: why")}, "on b, corosync runs, but hrun cannot read"},
		{"port taken", 2, nil, []state{runs(2, foreign+"00000000:151D"), runs(2, oldHash)}, "holds UDP port 5405 of 192.0.2.1"},
		{"port taken on another address", 2, nil, []state{runs(2, foreign+"0100007F:151D"), runs(2, oldHash)}, ""},
		{"a node cannot be read", 2, nil, []state{runs(2, two), {Printed: "running\n", Err: errors.New("cannot read")}}, "cannot read"},
	} {
		m, text := onDisk(t, "new", tc.nodes, tc.edit)
		p := Participants{Member: m}
		for i := range tc.states {
			tc.states[i].Host = string(rune('a' + i))
			switch h := (inventory.Host{Name: tc.states[i].Host}); {
			case i < tc.nodes:
				p.Nodes = append(p.Nodes, h)
			case m.Device != nil:
				p.Arbiter = h
			default:
				p.Removed = append(p.Removed, h)
			}
		}
		_, body, _ := strings.Cut(text, "configuration\n")
		want := desired{Cluster: m.WithDefaults().Cluster, Body: body, KeySum: "new"}
		if got := p.judge(want, tc.states).Error(); !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
		// The others are queried only if some node within the limit sees a reason.
		queries := false
		for i, s := range tc.states {
			_, err := unchanged{Want: want, Removed: i >= tc.nodes}.Plan(s.Printed)
			queries = queries || err != nil && !s.Excluded && s.Err == nil
		}
		if tc.want != "" && !queries && tc.states[1].Err == nil {
			t.Errorf("%s: no node would run the check", tc.name)
		}
	}
}
