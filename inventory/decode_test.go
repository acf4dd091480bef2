package inventory

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/internal/value"
)

type Shared struct{ Zone string }

type server struct {
	Name   string
	Port   uint16
	Weight float64
	Backup bool
}

type parameters struct {
	Shared

	VIP       netip.Prefix
	AuthKey   Password
	HTTPPort  int
	ServerIDs []int
	Renamed   string `yaml:"other_name,omitempty"`
	Ignored   string `yaml:"-"`
	Timeout   time.Duration
	Servers   []server
	Labels    map[string]string
	ByAddress map[netip.Addr]int
	Maybe     *server
	Any       any
	Channel   chan int
}

// decodeText decodes the variable p of a host of a YAML inventory, whose value
// begins in line 4.
func decodeText(t *testing.T, val string, into any) error {
	t.Helper()
	d := newDraft()
	d.readGroups([]byte("all:\n  hosts:\n    h:\n      p:"+val), value.Place{File: "hosts.yml"})
	inv, err := d.assemble("")
	if err != nil {
		t.Fatal(err)
	}
	h, _ := inv.Host("h")
	return h.Decode("p", into)
}

func TestDecode(t *testing.T) {
	got := parameters{HTTPPort: 80, Servers: []server{{Name: "gone"}}, Ignored: "kept", Timeout: time.Hour}
	err := decodeText(t, `
        zone: eu
        vip: 192.168.4.20/27
        auth_key: 12345
        http_port: "8080"
        server_ids: "[1, 2, 0x10]"
        other_name: 1.10
        timeout:
        servers:
          - {name: yes, port: 80, weight: 1, backup: on}
          - name: null
            backup: "no"
        labels: {a: 0644, b: !unsafe "{{ b }}"}
        by_address: {10.0.0.1: 1}
        maybe: {name: m}
        any: [1, {a: null}]
`, &got)
	if err != nil {
		t.Fatal(err)
	}
	want := parameters{
		Shared: Shared{"eu"}, VIP: netip.MustParsePrefix("192.168.4.20/27"), AuthKey: "12345", HTTPPort: 8080,
		ServerIDs: []int{1, 2, 16}, Renamed: "1.10", Ignored: "kept", Timeout: time.Hour,
		Servers: []server{{Name: "yes", Port: 80, Weight: 1, Backup: true}, {}},
		Labels:  map[string]string{"a": "0644", "b": "{{ b }}"}, ByAddress: map[netip.Addr]int{netip.MustParseAddr("10.0.0.1"): 1},
		Maybe: &server{Name: "m"}, Any: got.Any,
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
	if s := fmt.Sprint(got.Any); s != "[1 map[a:<nil>]]" {
		t.Errorf("%s", s)
	}
}

func TestDecodeMode(t *testing.T) {
	for text, want := range map[string]fs.FileMode{`0440`: 0o440, `"0440"`: 0o440, `"0644"`: 0o644, `0o600`: 0o600, `420`: 0o644, `"420"`: 0o644} {
		var got fs.FileMode
		err := decodeText(t, " "+text, &got)
		if err != nil || got != want {
			t.Errorf("%s gives %o, want %o: %v", text, got, want, err)
		}
	}
	err := decodeText(t, ` "0648"`, new(fs.FileMode))
	if !strings.Contains(fmt.Sprint(err), "not an octal mode") {
		t.Errorf("error: %v", err)
	}
}

func TestDecodeFaults(t *testing.T) {
	var into parameters
	err := decodeText(t, `
        vipp: 192.168.4.20/27
        zzzzzzzz: 1
        http_port: 99999999999999999999
        server_ids: 5
        timeout: 20
        servers:
          - {name: a, prot: 80}
          - port: 65536
          - port: -1
          - weight: heavy
          - text
        labels: [a]
        by_address: {10.0.0: 1}
        auth_key: {a: 1}
        maybe: {name: "{{ x }}", backup: perhaps}
        channel: 1
        ignored: 1
        vip: 192.168.4.20
`, &into)
	want := `hosts.yml:5: p: unknown parameter "vipp" (did you mean "vip"?)
hosts.yml:6: p: unknown parameter "zzzzzzzz"
hosts.yml:7: p: parameter "http_port": 99999999999999999999 is out of range
hosts.yml:8: p: parameter "server_ids": must be a list, not a number
hosts.yml:9: p: parameter "timeout": "20" is not a duration, such as 20s or 1m30s
hosts.yml:11: p: unknown parameter "servers[0].prot" (did you mean "port"?)
hosts.yml:12: p: parameter "servers[1].port": 65536 is out of range
hosts.yml:13: p: parameter "servers[2].port": "-1" is not a non-negative integer
hosts.yml:14: p: parameter "servers[3].weight": "heavy" is not a number
hosts.yml:15: p: parameter "servers[4]": must be a mapping, not text
hosts.yml:16: p: parameter "labels": must be a mapping, not a list
hosts.yml:17: p: parameter "by_address.10.0.0": "10.0.0" is not an address, such as 192.168.4.11
hosts.yml:18: p: parameter "auth_key": it is a mapping, not a single value
hosts.yml:19: p: parameter "maybe.name": 'x' is undefined
hosts.yml:19: p: parameter "maybe.backup": "perhaps" is neither true nor false
hosts.yml:20: p: parameter "channel": a chan int cannot be set from an inventory
hosts.yml:21: p: unknown parameter "ignored"
hosts.yml:22: p: parameter "vip": "192.168.4.20" is not an address in CIDR notation, such as 192.168.4.11/24`
	if err == nil {
		t.Fatal("no error")
	}
	if diff := cmp.Diff(want, err.Error()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestDecodeSecretIsNotShown(t *testing.T) {
	var into struct{ Password int }
	err := decodeText(t, " {password: geheim}", &into)
	if err == nil || err.Error() != `hosts.yml:4: p: parameter "password": invalid value (not shown because it may be secret)` {
		t.Error(err)
	}
}

func TestDecodeIntoNoPointer(t *testing.T) {
	if err := decodeText(t, " 1", 5); err == nil {
		t.Error("no error")
	}
	if err := decodeText(t, " 1", (*int)(nil)); err == nil {
		t.Error("no error")
	}
}

// decodeExtra decodes the parameters of the recipe "site" from -e.
func decodeExtra(t *testing.T, into any, extra ...string) error {
	t.Helper()
	inv, err := Load("web1,")
	if err == nil {
		inv, err = inv.WithExtra(extra...)
	}
	if err != nil {
		t.Fatal(err)
	}
	return inv.Parameters("site", into)
}

func TestBothSpellingsAreAccepted(t *testing.T) {
	for _, extra := range []string{"site.ipv6=yes site.mysql_port=1", "site.i_pv6=yes site.my_sql_port=1"} {
		var got struct {
			IPv6      bool
			MySQLPort int
		}
		if err := decodeExtra(t, &got, extra); err != nil || !got.IPv6 || got.MySQLPort != 1 {
			t.Errorf("%s: %+v, %v", extra, got, err)
		}
	}
}

func TestRequiredParameters(t *testing.T) {
	type server struct {
		Port int `hrun:"required"`
	}
	type site struct {
		DB      server
		Cache   *server
		Servers []server
	}
	const missing = `site: parameter "db.port": it is required; set it under "all: vars: site: db: port:" in the inventory, or with -e site.db.port=VALUE`
	for extra, want := range map[string]string{
		"other=1":                              missing,
		"site: {db: {port: null}}":             "-e: " + missing,
		"site.db.port=0":                       "",
		"site: {db: {port: 1}, cache: {}}":     `-e: site: parameter "cache.port": it is required;`,
		"site: {db: {port: 1}, servers: [{}]}": `-e: site: parameter "servers[0].port": it is required in every item`,
	} {
		err := decodeExtra(t, &site{}, extra)
		if want == "" && err != nil || want != "" && (!errors.Is(err, ErrRequired) || !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%s: %v, want %s", extra, err, want)
		}
	}
	if err := decodeExtra(t, &site{DB: server{Port: 1}}); err != nil {
		t.Errorf("set by the program: %v", err)
	}
}

func TestParameterHints(t *testing.T) {
	var site struct {
		MaxConnections int
		Removed        []string
	}
	for extra, want := range map[string]string{
		"site.maxconn=1":   `(did you mean "max_connections"?)`,
		"site.removed=[a]": `pass a list as -e '{"site.removed": [a, b]}'`,
	} {
		if err := decodeExtra(t, &site, extra); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: %v, want %s", extra, err, want)
		}
	}
	if err := decodeExtra(t, &site, `{"site.removed": [a, b]}`); err != nil || len(site.Removed) != 2 {
		t.Errorf("following the hint: %v, %v", site.Removed, err)
	}
}

func TestRequiredTextIsNotEmpty(t *testing.T) {
	t.Setenv("UNSET", "")
	for value, empty := range map[string]bool{`""`: true, `"{{ lookup('env', 'UNSET') }}"`: true, `"{{ 'x' }}"`: false} {
		var site struct {
			Password string `hrun:"required"`
		}
		if err := decodeExtra(t, &site, "site: {password: "+value+"}"); errors.Is(err, ErrRequired) != empty {
			t.Errorf("%s: %v", value, err)
		}
	}
}
