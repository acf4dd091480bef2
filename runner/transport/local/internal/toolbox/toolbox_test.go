package toolbox

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func shell(t *testing.T, dir, path, script string) string {
	t.Helper()
	cmd := exec.Command("/bin/sh", "-c", script)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "LC_ALL=C", "PATH="+path)
	out, _ := cmd.Output()
	return string(out)
}

func newBox(t *testing.T) string {
	t.Helper()
	box, err := New()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = box.Remove() })
	return string(box)
}

// The tools have nothing to fall back on, so each answer is their own.
func TestToolsAgreeWithLinux(t *testing.T) {
	box, others, fixed := newBox(t), t.TempDir(), t.TempDir()
	system := os.Getenv("PATH")
	shell(t, others, system, `for p in cat cut ls mkdir sleep; do ln -s "$(command -v $p)" .; done`)
	shell(t, fixed, system, `echo text >file; chmod 4750 file; : >empty; ln -s file link; mkfifo pipe; echo x >'a\b
c'; echo y >./-x; chown 4711:4712 empty; cat file ./-x a* link; readlink link`)
	for _, script := range []string{
		`cd ` + fixed + `; stat -c '%a %f %F %s %b %o %d %i %h %t %T %u %g %U %G|%y|%z|%Y %Z %n 100%%' file empty link pipe . /dev/null`,
		`cd ` + fixed + `; stat -c %x empty; stat -L -c %F link; stat -Lc %a -- link; stat -c %s -- -x gone file; echo $?`,
		`case $(stat -L -c '' gone 2>&1) in *': No such file or directory') echo absent ;; esac`,
		`cd ` + fixed + `; sha256sum <file; sha256sum -- -x a* gone file; echo $?; for s in md5 sha1 sha224 sha384 sha512; do ${s}sum file; done`,
		`mkdir a b c c/d; : >f; mv -T a b; echo $?; mv -fT f b; echo $?; mv -T b c; echo $?; mv -fT -- f g; ls`,
		`: >f; sync f .; echo $?; sync gone; echo $?`,
		`: >f; { chmod 02640 /proc/self/fd/3; chown daemon:4712 /proc/self/fd/3; [ "$(readlink /proc/self/fd/3)" = "$(pwd -P)/f" ] && echo same; chown no-such-user /proc/self/fd/3; echo $?; } 3<f; stat -c '%a %U:%g' f`,
		`echo text | tee /proc/self/fd/6 6>copy; cat copy`,
		`exec 8>f 9>f; flock -n 8; echo $?; flock -s -n 9 2>&1; echo $?; flock -s -n 8; flock -s -n 9; echo $?; flock -u 8; flock -n 9; echo $?`,
		`timeout 0.1 sleep 60; echo $?; echo in | timeout 60 /bin/sh -c 'cat; exit 3'; echo $?; timeout 0 /bin/sh -c 'sleep 0.1'; echo $?; timeout 60 gone; echo $?`,
		`{ timeout -s KILL 0.1 sleep 60; echo $?; } 2>/dev/null; timeout -s KILL 60 /bin/sh -c 'echo ran; exit 3'; echo $?; timeout -s SIGHUP 0.1 sleep 60; echo $?`,
		`echo text >f; head -c 0 f; echo $?; head -c 0 gone; echo $?`,
		`setsid /bin/sh -c '[ "$(cut -d" " -f6 /proc/$$/stat)" = $$ ] && exit 4'; echo $?; setsid gone; echo $?`,
		`getent passwd 0 | cut -d: -f1,3,4,6; getent passwd daemon | cut -d: -f3; getent group -- daemon | cut -d: -f1,3; getent group no-such-group; echo $?`,
		`set -- $(getent ahosts 127.0.0.1); echo "$1 $2"; set -- $(getent hosts -- "$1"); echo "$1 $2"; case $(getent ahosts localhost) in *'127.0.0.1 '*) echo found ;; esac`,
	} {
		want, got := shell(t, t.TempDir(), system, script), shell(t, t.TempDir(), box+":"+others, script)
		if got != want || want == "" {
			t.Errorf("%s\nprinted\n%swant\n%s", script, got, want)
		}
	}
}

func TestOtherFormsGoToTheSystem(t *testing.T) {
	box, dir := newBox(t), t.TempDir()
	if err := os.WriteFile(dir+"/stat", []byte("#!/bin/sh\necho system \"$@\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	path := strings.Join([]string{box, newBox(t), dir}, ":") // a nested run has two
	if got, want := shell(t, dir, path, "stat -f %z file; flock -w 1 9; echo $?"), "system -f %z file\n127\n"; got != want {
		t.Errorf("printed %q, want %q", got, want)
	}
}
