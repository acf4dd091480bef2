package packages

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
	"github.com/hrun-dev/hrun/tasks/taskstest/rpmtest"
	"github.com/hrun-dev/hrun/tasks/taskstest/susetest"
)

var changed, unchanged = want{"changed": true}, want{"changed": false}

// fails expects a failure whose message has a text.
func fails(t *testing.T, h *scratchtest.Host, name string, a args, text string) {
	t.Helper()
	if message, _ := h.Expect(name, a, want{"failed": true, "changed": false})["msg"].(string); !strings.Contains(message, text) {
		t.Errorf("%s %v: the message is %q, want %q", name, a, message, text)
	}
}

// archRepository defines publish, which takes a name, a version and a field of the description with
// its value, and fills /repo.
const archRepository = `mkdir -p /repo/db /var/cache/pacman/pkg /var/tmp && cd /repo || exit
publish() {
	file=$1-$2-any.pkg.tar
	printf 'pkgname = %s\npkgver = %s\narch = any\n%s = %s\n' "$1" "$2" "${3%:*}" "$4" >.PKGINFO && tar -cf "$file" .PKGINFO
	rm -rf "db/$1"-* && mkdir "db/$1-$2"
	printf '%%%s%%\n%s\n\n' FILENAME "$file" NAME "$1" VERSION "$2" ARCH any "${3#*:}" "$4" >"db/$1-$2/desc"
	(cd db && tar -cf ../toys.db *)
}
`

// arch returns a host with the real pacman, and a repository.
func arch(t *testing.T) *taskstest.Host {
	h := debiantest.Bare(t, "dash")
	debiantest.Write(t, h, "etc/pacman.conf", "[options]\nArchitecture = auto\nSigLevel = Never\n[toys]\nServer = file:///repo\n")
	debiantest.Write(t, h, "var/lib/pacman/local/ALPM_DB_VERSION", "9\n")
	debiantest.Write(t, h, "var/lib/pacman/local/base-1-1/desc", "%NAME%\nbase\n\n%VERSION%\n1-1\n\n")
	debiantest.Write(t, h, "var/lib/pacman/local/base-1-1/files", "%FILES%\n")
	if err := h.Run(archRepository + `publish lib 1-1 provides:PROVIDES virtual; publish app 1-1 depend:DEPENDS lib
publish g1 1-1 group:GROUPS toys; publish g2 1-1 group:GROUPS toys; touch -d yesterday toys.db`).Err(); err != nil {
		t.Fatal(err)
	}
	return h
}

func TestPacman(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "pacman")
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Host = arch(t)
	h.Expect("pacman", args{"update_cache": true}, want{"changed": true, "cache_updated": true})
	h.Expect("pacman", args{"name": "app"}, want{"changed": true, "packages": []string{"app", "lib"}})
	fails(t, h, "pacman", args{"name": "lib", "state": "absent"}, "required by app")
	h.Expect("pacman", args{"name": "app,virtual,toys/lib", "update_cache": true}, want{"changed": false, "cache_updated": false})
	h.Expect("pacman", args{"name": "/repo/g1-1-1-any.pkg.tar"}, want{"changed": true, "packages": []string{"g1"}})
	h.Expect("pacman", args{"name": "toys"}, want{"changed": true, "packages": []string{"g2"}})
	h.Expect("pacman", args{"name": "file:///repo/g1-1-1-any.pkg.tar"}, unchanged)
	fails(t, h, "pacman", args{"name": "nosuch"}, "target not found")

	h.Run(archRepository + "publish g1 2-1 group:GROUPS toys; publish app 2-1 depend:DEPENDS lib")
	h.Check = true
	h.Expect("package", args{"use": "community.general.pacman", "name": "toys,/repo/g1-1-1-any.pkg.tar", "state": "latest"}, unchanged)
	h.Check = false
	h.Expect("pacman", args{"upgrade": true}, unchanged) // the lists are not refreshed
	h.Expect("pacman", args{"name": "toys", "state": "latest", "update_cache": true}, want{"packages": []string{"g1"}})
	h.Expect("pacman", args{"upgrade": true}, want{"changed": true, "packages": []string{"app"}})
	h.Expect("pacman", args{"name": "toys,nosuch", "state": "removed"}, want{"changed": true, "packages": []string{"g1-2-1", "g2-1-1"}})
}

func suse(t *testing.T) *scratchtest.Host {
	t.Parallel()
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Host = susetest.NewHost(t, "dash", rpmtest.Build(t,
		rpmtest.Package{Name: "aa", Version: "1.0-1"}, rpmtest.Package{Name: "aa", Version: "2.0-1"},
		rpmtest.Package{Name: "bb", Version: "1.0-1", Provides: []string{"virtual"}},
	))
	return h
}

func TestZypper(t *testing.T) {
	h := suse(t)
	h.Expect("zypper", args{"name": "aa=1.0,virtual"}, want{"changed": true, "rc": 0})
	h.Check = true
	h.Expect("package", args{"use": "zypper", "name": "aa=1.0,virtual,bb"}, unchanged)
	h.Expect("zypper", args{"name": "aa>=1.5"}, changed)
	h.Expect("zypper", args{"name": "virtual", "state": "absent"}, unchanged)
	h.Expect("zypper", args{"name": "bb", "state": "removed"}, changed)
}

func TestAPK(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Host = debiantest.Bare(t, "dash")
	debiantest.Write(t, h.Host, "etc/apk/world", "pinned=1-r0\nold\n")
	debiantest.Write(t, h.Host, "opt/apk", `#!/bin/sh
for last; do :; done
case $1 in
info) [ "$last" = needed ] ;;
version) [ "$last" != old ] || echo 'old-1-r0  < 2-r0' ;;
add | del) echo "$*" >>/opt/calls; echo "(1/1) Changing $last (1-r0)" ;;
esac`)
	h.Run("chmod +x /opt/apk")
	h.Shell.Path = []string{"/opt"}
	h.Expect("apk", args{"name": "pinned,old,pinned=1-r0", "update_cache": true}, unchanged)
	h.Expect("apk", args{"name": "old,cmd:new,pin,tool@edge>2"}, want{"changed": true, "packages": []string{"tool@edge>2"}})
	h.Expect("apk", args{"name": "old,pinned", "state": "latest"}, changed)
	h.Expect("apk", args{"name": "gone", "state": "absent"}, unchanged)
	fails(t, h, "apk", args{"name": "needed", "state": "absent"}, "still installed")
	const calls = "add -- cmd:new pin tool@edge>2\nadd --upgrade -- old\ndel --purge -- needed\n"
	if got := h.Run("cat /opt/calls").Stdout; got != calls {
		t.Errorf("apk was called with %q, want %q", got, calls)
	}
	h.Expect("apk", args{"name": "needed", "state": "absent"}, want{"failed": true, "packages": []string{"needed"}})
	h.Shell.Env = append(h.Shell.Env, "hrun_login=/opt")
	h.Run(`printf '#!/bin/sh\npwd\n' >/opt/apk`)
	h.Expect("apk", args{"name": "./tool.apk"}, want{"stdout": "/opt\n"})
}
