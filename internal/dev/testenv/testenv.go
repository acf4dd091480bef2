// Package testenv isolates tests from the caller's environment.
package testenv

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// personal matches the variables that change what hrun or a program in a test does or prints.
// Others, such as those for proxies and certificates, are needed for downloads.
const personal = `^(LANG|LANGUAGE|LC_.*|TZ|TERM|COLORTERM|NO_COLOR|CLICOLOR.*|COLUMNS|LINES|EDITOR|VISUAL|PAGER|BROWSER|CDPATH|ENV|BASH_ENV|` +
	`SSH_.*|SUDO_.*|XDG_.*|ANSIBLE_.*|TEMPORAL_.*|GNUPGHOME|PYTHONPATH|VIRTUAL_ENV|HRUN_(PROVIDER|AGE_IDENTITY|HISTORY.*|TEMPORAL_KEY.*))$`

// Main is the TestMain of a package whose tests need [Isolate], so that they also pass under a
// plain "go test".
func Main(m *testing.M) {
	if err := Isolate(); err != nil {
		fmt.Fprintln(os.Stderr, "cannot set up the environment of the tests:", err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// Isolate gives this process, and the programs that it starts, umask 022, the locale C.UTF-8,
// UTC, a home directory for tests, the system's programs before the user's, no terminal, and
// default signal handling. Go's settings and the user's cache directory stay. Mage does this
// for all tests; see also [Main].
func Isolate() error {
	syscall.Umask(0o022)
	DefaultSignals()
	if tty, err := os.Open("/dev/tty"); err == nil {
		_ = unix.IoctlSetInt(int(tty.Fd()), unix.TIOCNOTTY, 0)
		_ = tty.Close()
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	// The path is always the same, because it is part of the key of Go's test cache.
	home := filepath.Join(os.TempDir(), fmt.Sprint("hrun-test-home-", os.Geteuid()))
	if os.Getenv("HOME") == home {
		return nil
	}
	settings, err := derivedFromHome()
	if err != nil {
		return err
	}
	if err := makePrivate(home); err != nil {
		return err
	}
	settings["PATH"] = filepath.Join(settings["GOROOT"], "bin") + ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:" + os.Getenv("PATH")
	delete(settings, "GOROOT")
	settings["HOME"], settings["XDG_CACHE_HOME"] = home, cache
	settings["LANG"], settings["TZ"], settings["HRUN_HISTORY"] = "C.UTF-8", "UTC", "off"
	unwanted := regexp.MustCompile(personal)
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); unwanted.MatchString(name) {
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	for name, value := range settings {
		err = errors.Join(err, os.Setenv(name, value))
	}
	return err
}

// makePrivate creates a directory, and refuses one that another user has put in its place.
func makePrivate(dir string) error {
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	info, err := os.Lstat(dir)
	if err == nil && (!info.IsDir() || int(info.Sys().(*syscall.Stat_t).Uid) != os.Geteuid()) {
		return fmt.Errorf("%s is not a directory of this user; remove it", dir)
	}
	return err
}

// derivedFromHome returns the variables that let Go and micromamba find their files once HOME
// has changed.
func derivedFromHome() (settings map[string]string, err error) {
	out, err := exec.Command("go", "env", "-json", "GOCACHE", "GOENV", "GOMODCACHE", "GOPATH", "GOROOT").Output()
	if err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	if err := json.Unmarshal(out, &settings); err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	for name, file := range map[string]string{"NETRC": ".netrc", "CONDARC": ".condarc"} {
		path := filepath.Join(os.Getenv("HOME"), file)
		if _, err := os.Stat(path); err == nil && os.Getenv(name) == "" {
			settings[name] = path
		}
	}
	return settings, nil
}

// DefaultSignals gives the programs that this process starts the default handling of SIGHUP
// and SIGINT. They would otherwise ignore what it ignores, as under nohup(1) or in a
// script's background job. This process still survives those signals.
func DefaultSignals() {
	for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGINT} { // the runtime handles all others
		if signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
}
