package haproxy

import (
	"encoding/csv"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// command returns the answer of the runtime API.
func (l live) command(line string) [][]string {
	c, err := net.Dial("unix", l.dir+"/admin.sock")
	must(l.t, err)
	defer c.Close()
	fmt.Fprintln(c, line)
	r := csv.NewReader(c)
	r.FieldsPerRecord = -1
	rows, err := r.ReadAll()
	must(l.t, err)
	return rows
}

// states returns each server's name, state and weight.
func (l live) states() string {
	var all []string
	for _, row := range l.command("show stat")[1:] {
		if !strings.HasSuffix(row[1], "END") {
			state, _, _ := strings.Cut(row[17], " ")
			all = append(all, row[1]+" "+state+" "+row[18])
		}
	}
	return strings.Join(all, ", ")
}

// reloadFully also waits until the old worker has stopped listening.
func (l live) reloadFully(p Proxy) {
	pid := func() string {
		rows := l.command("show info")
		return rows[slices.IndexFunc(rows, func(row []string) bool { return strings.HasPrefix(row[0], "Pid:") })][0]
	}
	old := pid()
	l.reload(p)
	eventually(l.t, "true", func() string { return fmt.Sprint(pid() != old) })
}

// loopbackDNS resolves every name to 127.0.0.1 until it is silenced.
func loopbackDNS(t *testing.T) (servers []Nameserver, silent *atomic.Bool) {
	c, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	silent = new(atomic.Bool)
	go func() {
		for buffer := make([]byte, 512); ; {
			n, from, err := c.ReadFrom(buffer)
			if err != nil {
				return
			}
			reply := slices.Clone(buffer[:12+slices.Index(buffer[12:n], 0)+5])
			reply[2], reply[11] = reply[2]|0x80, 0
			if reply[len(reply)-3] == 1 {
				reply[7] = 1
				reply = append(reply, "\xc0\x0c\x00\x01\x00\x01\x00\x00\x00\x00\x00\x04\x7f\x00\x00\x01"...)
			}
			if !silent.Load() {
				_, _ = c.WriteTo(reply, from)
			}
		}
	}()
	return []Nameserver{{"dns", netip.MustParseAddrPort(c.LocalAddr().String())}}, silent
}

func TestReloadKeepsAddressesOfNames(t *testing.T) {
	t.Parallel()
	named := func(s Server) []Server {
		s.Address = strings.Replace(s.Address, "127.0.0.1", "web.test", 1)
		return []Server{s}
	}
	dns, silent := loopbackDNS(t)
	p := Proxy{Bind: unused(t), Servers: named(origin(t, "a")), Nameservers: dns, InitAddress: "last,none"}
	p.Resolver.HoldFailed = time.Hour
	l, url := start(t, p), "http://"+p.Bind
	eventually(t, "a", func() string { return get(url, nil) })
	silent.Store(true)
	l.reloadFully(p)
	expect(t, "the same server", get(url, nil), "a")

	p.Backend, p.Servers = "renamed", named(origin(t, "b"))
	l.reloadFully(p)
	eventually(t, "b", func() string { return get(url, nil) })
	expect(t, "another server with the same host name", l.states(), "b UP 1")
}

func TestReloadKeepsStatesButNotSettings(t *testing.T) {
	t.Parallel()
	p := Proxy{Bind: unused(t), Check: Check{Interval: time.Hour}}
	for _, name := range []string{"down", "drained", "light", "moved", "unchecked", "weighted"} {
		p.Servers = append(p.Servers, origin(t, name))
	}
	p.Servers[0].Address = unused(t)
	p.Servers[1].Address = strings.Replace(p.Servers[1].Address, "127.0.0.1", "localhost", 1)
	p.Servers[2].Weight, p.Backend = 10, "b"
	l := start(t, p)
	for _, change := range []string{
		"down health down", "drained state drain", "light weight 5", "moved state maint", "unchecked health down", "weighted weight 5",
	} {
		l.command("set server b/" + change)
	}
	p.Servers[3], p.Servers[4].Options, p.Servers[5].Weight = origin(t, "moved"), "no-check", 2
	l.reloadFully(p)
	expect(t, "after a reload", l.states(), "down DOWN 1, drained DRAIN 1, light UP 5, moved UP 1, unchecked no 1, weighted UP 2")
	eventually(t, "true", func() string {
		got := answers(9, "http://"+p.Bind, nil)
		return fmt.Sprint(strings.Contains(got, "moved") && strings.Contains(got, "unchecked"))
	})

	l.agent("stop")
	l.agent("start")
	if got := l.states(); !strings.Contains(got, "drained UP 1, light UP 10") {
		t.Errorf("a start took over an old state: %s", got)
	}
}

func TestReloadKeepsADrainingServer(t *testing.T) {
	t.Parallel()
	draining := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(draining.Close)
	p := Proxy{Bind: unused(t), Servers: []Server{{Name: "main", Address: unused(t), Options: "no-check"}}}
	server := " " + draining.Listener.Addr().String() + " check inter 100 fall "
	p.Extra.Sections = "backend b\n option httpchk\n timeout check 1m\n http-check disable-on-404\n server one" + server + "1\n server three" + server + "3"
	const want = "main no 1, one NOLB 1, three NOLB 1"
	l := start(t, p)
	eventually(t, want, l.states)
	l.reloadFully(p)
	eventually(t, want, l.states)
}

func TestReloadEnablesAnUncheckedServer(t *testing.T) {
	t.Parallel()
	p := Proxy{Bind: unused(t), Backend: "b"}
	p.Servers = append(p.Servers, origin(t, "blue"), origin(t, "green"))
	p.Servers[0].Options, p.Servers[1].Options = "no-check", "no-check disabled"
	l := start(t, p)
	p.Servers[0].Options, p.Servers[1].Options = "no-check disabled", "no-check"
	l.reloadFully(p)
	eventually(t, "true", func() string { return fmt.Sprint(strings.Contains(answers(3, "http://"+p.Bind, nil), "green")) })
}

// fixedAgent returns the options of an agent check that always gets the same answer.
func fixedAgent(t *testing.T, answer string) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			fmt.Fprintln(c, answer)
			_ = c.Close()
		}
	}()
	return fmt.Sprint("agent-check agent-port ", l.Addr().(*net.TCPAddr).Port)
}

func TestReloadKeepsStatesOnlyWithTheirSources(t *testing.T) {
	t.Parallel()
	up, down := origin(t, "web").Address, unused(t)
	fill := strings.NewReplacer("UP", up, "DOWN", down, "FAILS", fixedAgent(t, "down"), "DRAINS", fixedAgent(t, "0% drain"), "WEIGHS", fixedAgent(t, "100%"))
	proxy := Proxy{Bind: unused(t), Servers: []Server{{Name: "main", Address: up, Options: "no-check"}}}
	with := func(lines string) Proxy {
		proxy.Extra.Sections = "backend b\n default-server no-check\n" + fill.Replace(strings.ReplaceAll(lines, "; ", "\n server "))
		return proxy
	}
	l := start(t, with("; fixed DOWN check inter 100; broken DOWN check inter 100"+
		"; a UP track fixed; b UP track b/a; c DOWN check inter 100; d UP; e UP track broken"+
		"; failed UP FAILS agent-inter 100; replaced UP FAILS agent-inter 100; drained UP DRAINS agent-inter 100"+
		"; named UP WEIGHS agent-addr localhost agent-inter 100"))
	l.command("set server b/named state maint")
	eventually(t, "main no 1, fixed DOWN 1, broken DOWN 1, a DOWN 1, b DOWN 1, c DOWN 1, d no 1, e DOWN 1, "+
		"failed DOWN 1, replaced DOWN 1, drained DRAIN 0, named MAINT 1", l.states)

	// The intervals are so long that only the saved state can decide.
	l.reloadFully(with("; fixed UP check inter 1h; broken DOWN check inter 1h" +
		"; a UP track fixed; b UP track b/a; c DOWN track fixed; d UP track broken; e UP track broken" +
		"; failed UP FAILS agent-inter 1h; replaced UP WEIGHS agent-inter 1h; drained UP; named UP WEIGHS agent-addr localhost agent-inter 1h"))
	expect(t, "after a reload", l.states(), "main no 1, fixed UP 1, broken DOWN 1, a UP 1, b UP 1, c UP 1, d DOWN 1, e DOWN 1, "+
		"failed DOWN 1, replaced no 1, drained no 1, named MAINT 1")

	l.command("set server b/broken health up")
	l.command("set server b/failed agent up")
	expect(t, "after they have recovered", l.states(), "main no 1, fixed UP 1, broken UP 1, a UP 1, b UP 1, c UP 1, d UP 1, e UP 1, "+
		"failed no 1, replaced no 1, drained no 1, named MAINT 1")
}

func TestSnippetsThatExcludeTheState(t *testing.T) {
	for global, want := range map[string]bool{"nbthread 1": true, "zero-warning": false, "server-state-file /var/lib/mine": false} {
		text, err := Proxy{Extra: Extra{Global: global}}.Text()
		if err != nil || strings.Contains(text, statePath) != want {
			t.Errorf("%s: %v\n%s", global, err, text)
		}
	}
}
