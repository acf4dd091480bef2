package sshconfig

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t testing.TB, path, text string) string {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(t, os.WriteFile(path, []byte(strings.ReplaceAll(text, " / ", "\n")+"\n"), 0o600))
	return path
}

func TestAgainstOpenSSH(t *testing.T) {
	testenv.NeedPrograms(t, "ssh")
	dir := t.TempDir()
	t.Setenv("DIR", dir)
	t.Setenv("SHELL", "/bin/sh")
	for name, text := range map[string]string{
		"d/.0.conf": "User hidden", "d/1.conf": "\tUser one\r", "d/2.conf": "Host * / User two / Port 222",
		"other": "Host db / User db", "nested": "Include " + dir + "/d/2.conf", "writable": "User anyone",
	} {
		write(t, filepath.Join(dir, name), text)
	}
	must(t, os.Chmod(dir+"/writable", 0o666))
	defaults, err := openSSH(None, "web")
	must(t, err)
	cases, err := os.ReadFile("testdata/cases.txt")
	must(t, err)
	accepted, refused := 0, 0
	for line := range strings.SplitSeq(string(cases), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		command, text, found := strings.Cut(line, " => ")
		if !found {
			command, text = "web", line
		}
		file := write(t, dir+"/config", strings.ReplaceAll(text, "$DIR", dir))
		want, sshErr := openSSH(file, command)
		got, err := describe(t, file, command, defaults)
		switch {
		case sshErr != nil && err != nil && strings.HasPrefix(err.Error(), file+":"):
			refused++
		case sshErr != nil || err != nil:
			t.Errorf("%s:\nssh:  %v\nhrun: %v", line, sshErr, err)
		case !maps.Equal(want, got):
			t.Errorf("%s: -ssh +hrun:\n%s", line, cmp.Diff(want, got))
		default:
			accepted++
		}
	}
	t.Logf("%d configurations agree, and both refuse %d", accepted, refused)
	if accepted < 60 {
		t.Error("too few configurations")
	}
}

// openSSH returns what ssh -G prints for the options that hrun honors.
func openSSH(file, command string) (map[string]string, error) {
	out, err := exec.Command("ssh", append([]string{"-GT", "-F", file}, strings.Fields(command)...)...).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, out)
	}
	all := map[string]string{}
	for line := range strings.Lines(string(out)) {
		if key, value := Split(line); SupportOf(Key(key)) == Honored {
			all[Key(key)] = strings.TrimSpace(all[Key(key)] + " " + strings.NewReplacer("true", "yes", "false", "no").Replace(value))
		}
	}
	return all, nil
}

// describe returns the same from a Resolver.
func describe(t *testing.T, file, command string, defaults map[string]string) (map[string]string, error) {
	args := strings.Fields(command)
	q := Query{File: file, Host: args[len(args)-1]}
	for _, arg := range args[:len(args)-1] {
		name, value := Split(strings.TrimPrefix(arg, "-o"))
		o, err := NewOption(name, value, "")
		must(t, err)
		q.Options = append(q.Options, o)
	}
	s, err := new(Resolver).Resolve(t.Context(), q)
	if err != nil {
		return nil, err
	}
	if s.Warnings != nil {
		t.Errorf("warnings: %q", s.Warnings)
	}
	set := map[string]string{}
	for _, o := range s.Options {
		switch o.Key {
		case "userknownhostsfile", "identityagent": // ssh -G expands only these
			o.Args, err = s.Paths(o.Key)
			if err != nil {
				return nil, err
			}
		case "connecttimeout", "serveraliveinterval":
			o.Args = []string{fmt.Sprint(o.Duration().Seconds())}
		}
		if o.Given() && SupportOf(o.Key) == Honored {
			set[o.Key] = strings.TrimSpace(set[o.Key] + " " + strings.Join(o.Args, " "))
		}
	}
	all := maps.Clone(defaults)
	maps.Copy(all, set)
	all["hostname"], all["port"], all["user"] = s.HostName(), fmt.Sprint(s.Port()), s.User()
	return all, nil
}
