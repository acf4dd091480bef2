package inventory

import (
	"errors"
	"reflect"
	"strings"
	"testing"
)

func TestMixedCaseNames(t *testing.T) {
	for name, want := range map[string]string{
		"IPv6": "ipv6", "ListenIPv4Only": "listen_ipv4_only", "MySQLPort": "mysql_port", "UseOAuth2": "use_oauth2", "TLSv13": "tlsv13",
		"IDsByName": "ids_by_name", "NodeIDs": "node_ids", "DBUser": "db_user", "SSHAskPass": "ssh_ask_pass", "GitLabel": "git_label", "SSOAuth": "sso_auth",
	} {
		if got, _ := ParameterName(reflect.StructField{Name: name}); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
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
