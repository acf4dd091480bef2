package inventory

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestWithExtra(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "vars/extra.yml", "from: file\nansible_ssh_private_key_file: key\n")
	before, err := readAt("inv", "a x=inline ansible_port=22 ansible_ssh_common_args='-J jump'\nb x=inline")
	if err != nil {
		t.Fatal(err)
	}
	after, err := before.WithExtra("x=1 y='two words' url=http://h/?a=b", `{"z": [1, 2], "ansible_port": 2222}`, "@vars/extra.yml", "w: {a: 1}", "x=2", "ansible_ssh_common_args=")
	if err != nil {
		t.Fatal(err)
	}
	want := `a []
  ansible_port = 2222  (-e)
  ansible_ssh_common_args = ""  (-e)
  ansible_ssh_private_key_file = "key"  (vars/extra.yml:2)
  from = "file"  (vars/extra.yml:1)
  url = "http://h/?a=b"  (-e)
  w = {"a":1}  (-e)
  x = "2"  (-e)
  y = "two words"  (-e)
  z = [1,2]  (-e)
`
	if got := dump(after); !strings.HasPrefix(got, want) || !strings.HasSuffix(got, strings.Replace(want, "a []", "b []", 1)) {
		t.Errorf("%s", got)
	}
	a, _ := after.Host("a")
	if c := a.Connection; c.Port != 2222 || len(c.Via) != 0 || !filepath.IsAbs(c.KeyFiles[0]) || !strings.HasSuffix(c.KeyFiles[0], "/vars/key") {
		t.Errorf("%+v", c)
	}
	if a, _ := before.Host("a"); a.Connection.Port != 22 || a.Vars["x"].YAML() != "inline" {
		t.Errorf("the old inventory changed: %+v", a)
	}
}

// Of two names of one variable the older one wins, unless the command line sets
// the other.
func TestExtraWinsOverOlderNames(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "extra.yml", "ansible_user: file\n")
	inv := loadText(t, "a ansible_ssh_user=old ansible_user=new")
	for assignment, want := range map[string]string{"x=1": "old", "ansible_user=said": "said", `{"ansible_user": "said"}`: "said", "@extra.yml": "file"} {
		after, err := inv.WithExtra(assignment)
		if err != nil {
			t.Fatal(err)
		}
		if a, _ := after.Host("a"); a.Connection.User != want {
			t.Errorf("%s: the user is %q, want %q", assignment, a.Connection.User, want)
		}
	}
}

// Someone who knows KEY=VALUE tries it with the parameters of a recipe.
func TestExtraMappingAsText(t *testing.T) {
	inv, err := loadText(t, "a").WithExtra(`site={"port":80}`)
	if err != nil {
		t.Fatal(err)
	}
	var site struct{ Port int }
	want := `-e: site: must be a mapping, not text: KEY=VALUE always sets a string; pass a mapping as -e '{"site": {…}}'`
	if err := inv.Parameters("site", &site); err == nil || err.Error() != want {
		t.Errorf("%v\nwant %s", err, want)
	}
}

func TestWithExtraFaults(t *testing.T) {
	inv := loadText(t, "a")
	for assignment, want := range map[string]string{
		"novalue":              "-e: expected KEY=VALUE, a mapping or @FILE; a value with spaces needs quotes inside the shell's quotes: -e 'KEY=\"two words\"'",
		"x=1 geheim":           "-e: expected KEY=VALUE, a mapping or @FILE; a value with spaces needs quotes inside the shell's quotes: -e 'KEY=\"two words\"'",
		"x='1":                 "-e: a quote is not closed",
		"@no/such":             "-e: open no/such: no such file or directory",
		"{a: 1":                "-e:1: a comma or } is missing here",
		"ansible_port=x":       `-e: ansible_port: "x" is not an integer`,
		"hrun_via=b":           `-e: host a: hrun_via: there is no host "b"`,
		"hrun_vai=a":           `-e: unknown variable "hrun_vai" (did you mean "hrun_via"?)`,
		"{hrun_adress: {}}":    `-e: unknown variable "hrun_adress" (did you mean "hrun_address"?)`,
		"{hrun_address: [{}]}": "-e: hrun_address: it is a list, not a single value",
		"hapx..vip=1":          `-e: "hapx..vip" is not a valid dotted key, such as vm.machine.cpus`,
		"1.vip=1":              `-e: "1.vip" is not a valid dotted key, such as vm.machine.cpus`,
		"x.=1":                 `-e: "x." is not a valid dotted key, such as vm.machine.cpus`,
		"two-words=1":          `-e: "two-words" is not a valid variable name`,
		"=1":                   "-e: expected KEY=VALUE, a mapping or @FILE; a value with spaces needs quotes inside the shell's quotes: -e 'KEY=\"two words\"'",
	} {
		if _, err := inv.WithExtra(assignment); err == nil || err.Error() != want {
			t.Errorf("%s: %v\nwant %s", assignment, err, want)
		}
	}
}

func TestADottedKeyInAMappingIsAlsoAName(t *testing.T) {
	inv, err := loadText(t, "a").WithExtra(`{"app.version": 3}`, "app.port=80")
	if err != nil {
		t.Fatal(err)
	}
	got := dump(inv)
	if !strings.Contains(got, "app.version = 3") || !strings.Contains(got, `"version":3`) || strings.Contains(got, "app.port") {
		t.Error(got)
	}
	if _, unused := inv.Unused()["app.version"]; unused {
		t.Error("a recipe that reads the mapping would cause a warning")
	}
}
