package backends

import (
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
	"github.com/hrun-dev/hrun/recipes/haproxy"
)

func TestOf(t *testing.T) {
	got := fmt.Sprint(Of(haproxy.Proxy{Config: `resolvers dns
  nameserver a 192.0.2.53:53
  nameserver b [2001:db8::53]:5353
peers others
  server peer 192.0.2.1:1024
backend web
  default-server resolvers dns
  server four 192.0.2.2:80 check port 81
  server six ipv6@2001:db8::2:80
  server named web.example:80
  server-template many 3 pool.example:80
  server-template srv 3 _http._tcp.example backup
  server local 127.0.0.1:80 backup
  server socket unix@/run/web.sock backup
  server off 192.0.2.3:80 disabled
  server mapped 192.0.2.3:+1 backup
  server portless 192.0.2.3 backup
  server variable "${WEB}:80" backup
backend mostly-local
  server app 127.0.0.1:8080
  server sorry 192.0.2.9:80 backup
listen db
  server db db.example:5432
backend transparent
  source 0.0.0.0 usesrc clientip
  server far 192.0.2.4:80
`}))
	const dns = "[192.0.2.53:53 [2001:db8::53]:5353]"
	want := "[{web four 192.0.2.2 80 81 []} {web six 2001:db8::2 80 0 []} {web named web.example 80 0 " + dns + "} " +
		"{web many pool.example 80 0 " + dns + "} {db db db.example 5432 0 []}]"
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestServersThatAreSpared(t *testing.T) {
	ports := func(all Servers) (text string) {
		for _, s := range all {
			text += fmt.Sprint(s.Port, ",", s.CheckPort)
		}
		return text
	}
	for lines, want := range map[string][2]string{
		"server a 192.0.2.1:80 check":                                  {"80,0", "80,0"},
		"server a 192.0.2.1:22":                                        {"22,0", ""},
		"default-server check\nserver a 192.0.2.1:22 no-check":         {"22,0", ""},
		"server a 192.0.2.1:80 check port 81":                          {"80,81", "81,0"},
		"server a 192.0.2.1:80 check addr 192.0.2.2":                   {"80,0", ""},
		"server a 192.0.2.1:3306 check":                                {"", ""},
		"server a 192.0.2.1:3306 check port 9200":                      {"9200,0", "9200,0"},
		"option mysql-check user haproxy\nserver a 192.0.2.1:33 check": {"", ""},
	} {
		p := haproxy.Proxy{Config: "backend b\n" + lines}
		if got := [2]string{ports(Of(p)), ports(Watched(p))}; got != want {
			t.Errorf("%s: once and repeatedly %q, want %q", lines, got, want)
		}
		p.NoReachTest = true
		if all := slices.Concat(Of(p), Watched(p)); len(all) > 0 {
			t.Errorf("%s: %v although the test is off", lines, all)
		}
	}
}

// nameserver resolves web.test to 127.0.0.1, by way of an alias.
func nameserver(t *testing.T) []netip.AddrPort {
	c, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	go func() {
		for buffer := make([]byte, 512); ; {
			n, from, err := c.ReadFrom(buffer)
			if err != nil {
				return
			}
			reply := slices.Clone(buffer[:n])
			reply[2] |= 0x80
			if strings.HasSuffix(string(reply), "\x03web\x04test\x00\x00\x01\x00\x01") {
				reply[7] = 2
				reply = append(reply, "\xc0\x0c\x00\x05\x00\x01\x00\x00\x00\x00\x00\x03\x01a\x00"...)
				reply = append(reply, "\x01a\x00\x00\x01\x00\x01\x00\x00\x00\x00\x00\x04\x7f\x00\x00\x01"...)
			}
			_, _ = c.WriteTo(reply, from)
		}
	}()
	return []netip.AddrPort{netip.MustParseAddrPort(c.LocalAddr().String())}
}

func TestReach(t *testing.T) {
	l := porttest.Listen(t)
	port, dns := netip.MustParseAddrPort(l.Addr().String()).Port(), nameserver(t)
	all := Servers{
		{Host: "127.0.0.2", Port: port},
		{Host: "other.test", Port: port, Nameservers: dns},
		{Host: "web.test", Port: port, Nameservers: dns},
		{Host: "127.0.0.1", Port: port},
		{Host: "127.0.0.1", Port: port, CheckPort: 1},
	}
	printed, err := exec.Command("sh", "-c", string(all.command("all", 60))).CombinedOutput()
	want := []string{"connection refused", "its name does not resolve", "", "", "connection refused at port 1"}
	if got := all.Outcomes(string(printed)); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q\n%s", got, err, want, printed)
	}
	program := func(some Servers, want int) {
		t.Helper()
		cmd := exec.Command("sh", "-c", strings.Replace(some.Program(), " any 2 ", " any 60 ", 1))
		if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != want || len(out) > 0 {
			t.Errorf("with %v: %v, want exit status %d\n%s", some, cmd.ProcessState, want, out)
		}
	}
	for n, want := range []int{0, 1, 1, 0, 0} {
		program(all[:n], want)
	}
	unresolved := Server{Host: "no..name", Port: port} // the resolver rejects it without a query
	program(Servers{unresolved}, 2)
	program(Servers{unresolved, all[0]}, 1)
}

// A server would log a connection that ends before its TLS handshake, or its login.
func TestServerSeesNoConnection(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	server := Servers{{Host: "127.0.0.1", Port: netip.MustParseAddrPort(l.Addr().String()).Port()}}
	// The kernel completes the handshake if the program does not get the CPU for 200 ms.
	for range 20 {
		began := time.Now()
		if out, err := exec.Command("sh", "-c", string(server.first(60))).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		took := time.Since(began)
		if !queued(t, l) {
			return
		}
		if took < 200*time.Millisecond {
			t.Fatal("the server has accepted a connection, although the program was not delayed")
		}
	}
	t.Error("the server has accepted each of the test's connections")
}

// queued empties the listener's queue, and reports whether it held a connection.
func queued(t *testing.T, l net.Listener) (some bool) {
	last, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer last.Close()
	for ; ; some = true {
		c, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		_ = c.Close()
		if c.RemoteAddr().String() == last.LocalAddr().String() {
			return some
		}
	}
}
