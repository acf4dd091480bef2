package lockout

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// printKeys prints the authorized_keys of the user $1.
const printKeys = `
keys=$({ getent passwd -- "$1" || grep -e "^$1:" /etc/passwd; } | cut -d: -f6)/.ssh/authorized_keys
[ ! -f "$keys" ] || head -c 100000 "$keys"`

// addRestoredKey stands in for the key file that an older log lacks: it adds one of the control node's keys that
// the login user has authorized after the undo.
func (w *watcher) addRestoredKey(ctx context.Context) {
	if w.likely == nil {
		return
	}
	w.renewing.Wait()
	login := w.openLogin()
	if login == nil {
		return
	}
	now := w.cfg.Sessions.LoginOf(ctx, login.Host)
	authorized, err := login.Run(ctx, w.answerWait(), sh.Cmd("set", "--", now.User)+printKeys)
	if err != nil { // the other logins are still tried
		return
	}
	if file := findOwnKey(authorized, absolute(now.KeyFiles)); file != "" {
		restored := hostrecord.Login{User: now.User, Port: now.Port, KeyFiles: []string{file}}
		w.former = append(formerLogins(login.Host, now, []hostrecord.Login{restored}), w.former...)
	}
}

// findOwnKey returns a key file that is authorized and not in use, or "". It only reads public keys.
func findOwnKey(authorized string, inUse []string) string {
	words := strings.Fields(authorized)
	for _, dir := range keyDirs(inUse) {
		entries, _ := os.ReadDir(dir) // it need not exist
		for _, entry := range entries {
			file, isPublic := strings.CutSuffix(filepath.Join(dir, entry.Name()), ".pub")
			_, err := os.Stat(file)
			if !isPublic || err != nil || slices.Contains(inUse, file) {
				continue
			}
			public, _ := os.ReadFile(file + ".pub") // an unreadable one matches nothing
			if fields := strings.Fields(string(public)); len(fields) > 1 && slices.Contains(words, fields[1]) {
				return file
			}
		}
	}
	return ""
}

// keyDirs returns the directories of the keys in use, and ~/.ssh.
func keyDirs(inUse []string) (dirs []string) {
	for _, file := range inUse {
		dirs = append(dirs, filepath.Dir(file))
	}
	if home, err := os.UserHomeDir(); err == nil {
		dirs = append(dirs, filepath.Join(home, ".ssh"))
	}
	return dirs
}
