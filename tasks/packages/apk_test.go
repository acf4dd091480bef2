package packages

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// alpine is a mock of a host with apk 2. Its database is $ROOT/installed, and its package lists are
// $ROOT/lists, with one "name version" a line, oldest first. An update copies $ROOT/published. As in
// apk 2.14 and 3.0, a package that is not in $ROOT/world is removed with its last dependent; here,
// needy needs aa.
func alpine() map[string]string {
	return map[string]string{
		// The database of the machine is not that of the test.
		"awk": `program=$(printf '%s\n' "$1" | sed "s|/etc/apk/world|$ROOT/world|"); shift
[ "$1" != /etc/apk/world ] || { shift 2; set -- "$ROOT/world" "$ROOT/installed" "$@"; }
exec /usr/bin/awk "$program" "$@"`,
		"grep": `case $* in *' /etc/apk/repositories '*) set -- -q :// "$ROOT/repositories" ;; esac
exec /usr/bin/grep "$@"`,
		"apk": `verb=$1; shift
specs= upgrade= simulate=
while [ $# -gt 0 ]; do case $1 in
	--wait|--cache-max-age|-l) shift ;; --upgrade) upgrade=1 ;; --simulate) simulate=1 ;; -*) ;; *) specs="$specs $1" ;;
esac; shift; done
version() { sed -n "/^P:$1\$/,/^\$/s/^V://p" "$ROOT/installed"; }
newest() { sed -n "s/^$1 //p" "$ROOT/lists" | tail -n 1; }
drop() { sed -i "/^P:$1\$/,/^\$/d" "$ROOT/installed"; }
wish() { sed -i "/^$1\$/d" "$ROOT/world"; [ -n "$2" ] || echo "$1" >>"$ROOT/world"; }
wanted() { case $1 in *=*) grep -xF "${1%%=*} ${1#*=}" "$ROOT/lists" | sed 's/.* //' ;; *) newest "$1" ;; esac; }
case $verb in
version)
	echo "Installed:                                Available:"
	for n in $specs; do [ "$(version "$n")" = "$(newest "$n")" ] || echo "$n-$(version "$n")  < $(newest "$n")"; done ;;
policy)
	for n in $specs; do echo "$n policy:"; sed -n "s/^$n \(.*\)/  \1:\n    https:\/\/example.org\/main/p" "$ROOT/lists"; done ;;
search) sed -n "s/^$specs .*/$specs/p" "$ROOT/lists"; [ "$specs" != " virtual" ] || echo b-b ;;
update) cp "$ROOT/published" "$ROOT/lists"; echo yes >"$ROOT/fresh" ;;
del)
	for n in $specs; do echo "(1/1) Purging $n ($(version "$n"))"; [ -n "$simulate" ] || { wish "$n" not; drop "$n"; }; done
	grep -qx aa "$ROOT/world" || [ -n "$(version needy)" ] || [ -n "$simulate" ] || drop aa ;;
add)
	for s in $specs; do
		[ "$s" != virtual ] || s=b-b
		[ -n "$(wanted "$s")" ] || { printf 'ERROR: unable to select packages:\n  %s (no such package)\n' "$s" >&2; exit 1; }
		echo "(1/1) Installing ${s%%=*} ($(wanted "$s"))"
	done
	[ -z "$simulate" ] || exit 0
	for s in $specs; do
		n=${s%%=*}
		wish "$n"
		[ "$n" = "$s" ] && [ -z "$upgrade" ] && [ -n "$(version "$n")" ] && continue
		drop "$n"
		printf 'P:%s\nV:%s\nA:x86_64\n\n' "$n" "$(wanted "$s")" >>"$ROOT/installed"
	done ;;
esac`,
		"find": `cat "$ROOT/fresh"`,
	}
}

// alpineHost makes a host that has the packages, "name version".
func alpineHost(packages ...string) func(testing.TB, string) {
	return func(t testing.TB, root string) {
		t.Helper()
		database, world := "C:Q1=\nP:musl\nV:1.2.5-r0\nA:x86_64\nF:lib\n\n", "musl\n"
		for _, p := range packages {
			name, version, _ := strings.Cut(p, " ")
			database += "P:" + name + "\nV:" + version + "\nA:x86_64\n\n"
			if name != "aa" || !slices.Contains(packages, "needy 1.0-r0") {
				world += name + "\n"
			}
		}
		const lists = "aa 1.0-r1\naa 2.0-r0\nb-b 1.0_rc1-r3\nb-b 1.0-r0\n"
		for name, body := range map[string]string{
			"installed": database, "world": world, "repositories": "https://example.org/main\n",
			"fresh": "yes\n", "lists": lists, "published": lists + "new 1.0-r0\n",
		} {
			if err := os.WriteFile(filepath.Join(root, name), []byte(body), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func apkSet(s Set) func(string) tasks.Task {
	s.Manager = APK
	return is(s)
}

func TestConformAPK(t *testing.T) {
	cases := []taskstest.Case{
		{Name: "install", Setup: alpineHost("aa 1.0-r1"), Task: apkSet(Set{Names: []string{"aa", "b-b"}})},
		{Name: "version", Setup: alpineHost("aa 2.0-r0"), Task: apkSet(Set{Names: []string{"aa=1.0-r1"}})},
		{Name: "latest", Setup: alpineHost("b-b 1.0_rc1-r3", "aa 2.0-r0"), Task: apkSet(Set{Latest: []string{"aa", "b-b"}})},
		{Name: "latest is there", Setup: alpineHost("aa 2.0-r0"), Task: apkSet(Set{Latest: []string{"aa"}}), InSync: true},
		{Name: "latest of old lists", Setup: alpineHost("aa 1.0-r1"), Task: apkSet(Set{Latest: []string{"aa"}})},
		{Name: "there for another's sake", Setup: alpineHost("aa 2.0-r0", "needy 1.0-r0"), Task: apkSet(Set{Names: []string{"aa"}})},
		{Name: "there for the sake of what goes", Setup: alpineHost("aa 2.0-r0", "needy 1.0-r0"), Task: apkSet(Set{Names: []string{"aa"}, Absent: []string{"needy"}})},
		{Name: "swap", Setup: alpineHost("aa 2.0-r0"), Task: apkSet(Set{Names: []string{"b-b"}, Absent: []string{"aa", "zz"}, Purge: true})},
		{Name: "absent", Setup: alpineHost(), Task: apkSet(Set{Absent: []string{"aa"}}), InSync: true},
	}
	for i := range cases {
		cases[i].Commands, cases[i].MachineTools = alpine(), true
	}
	taskstest.ConformInTurn(t, cases...)
}

// apk would install a provider of the name, and would remove packages before it checks the name.
func TestAPKRefusesWhatIsNoPackage(t *testing.T) {
	h := taskstest.NewHost(t, "dash", alpine())
	alpineHost("aa 1.0-r1")(t, h.Root)
	for name, want := range map[string]string{
		"nope":    "there is no package nope\n",
		"b-b=9":   "there is no package b-b=9: there is b-b=1.0-r0 b-b=1.0_rc1-r3\n",
		"virtual": "there is no package virtual: use a package that provides it: b-b\n",
	} {
		c, r := h.Apply(Set{Names: []string{name}, Absent: []string{"aa"}, Manager: APK})
		if r.Status != 1 || r.Stderr != want {
			t.Errorf("%s: status %d, %q", name, r.Status, r.Stderr)
		}
		if said := h.Run(c.Steps[0].Preview).Stdout; name == "virtual" && !strings.Contains(said, "virtual will not be installed: use a package that provides it: b-b\n") {
			t.Errorf("check says %q", said)
		}
	}
	if c, err := h.Plan(Set{Names: []string{"aa"}, Manager: APK}); err != nil || !c.Empty() {
		t.Errorf("aa is gone: %v", err)
	}
}

// A package that is newer than apk's lists is found.
func TestAPKFetchesListsThatLackAPackage(t *testing.T) {
	h := taskstest.NewHost(t, "busybox", alpine())
	alpineHost()(t, h.Root)
	bring(t, h, Set{Names: []string{"new"}, Manager: APK})
}

// A repository that is a directory has no copy on the host that could be old.
func TestAPKListsOfDirectories(t *testing.T) {
	h := taskstest.NewHost(t, "busybox", alpine())
	alpineHost("aa 2.0-r0")(t, h.Root)
	for repositories, old := range map[string]bool{"/media/cdrom/apks\n": false, "/media/cdrom/apks\nhttps://example.org/main\n": true} {
		for name, body := range map[string]string{"fresh": "", "repositories": repositories} {
			if err := os.WriteFile(filepath.Join(h.Root, name), []byte(body), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if c, err := h.Plan(Set{Latest: []string{"aa"}, Manager: APK}); err != nil || c.Empty() == old {
			t.Errorf("%q: %v %+v", repositories, err, c)
		}
	}
}

// A package that is there for another is wanted with its version from then on.
func TestAPKKeepsTheVersionOfADependency(t *testing.T) {
	c, err := Set{Names: []string{"vim=9.0-r0"}}.Plan("apk\nautomatic|vim|x86_64\nvim|x86_64|installed|9.0-r0|\n")
	if err != nil || len(c.Steps) != 1 || !strings.Contains(string(c.Steps[0].Do), "vim=9.0-r0") {
		t.Errorf("%+v, %v", c, err)
	}
}
