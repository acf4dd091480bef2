package wire

import "github.com/hrun-dev/hrun/tasks/sh"

// Yield has an idle shell give up its lock, without a round trip. The next batch takes it again,
// unless that is [Batch.Unlocked]. The file stays open without a lock, which tells [look] that the shell may return.
func (s *Session) Yield() {
	if s.Trips == 0 || s.options.Owner == "" || s.yielded {
		return
	}
	s.yielded = true
	_ = s.send(`exec 3<&- 4>&- 5>&- 9>&-; [ ! -r "${_lock-}" ] || exec 4<"$_lock"; _ends() { :; }` + "\n") // the next batch fails, too
}

// Yielded reports whether the shell has given up its lock.
func (s *Session) Yielded() bool { return s.yielded }

// Unlocked lets the batch run without the lock, if the shell has yielded that.
func (b *Batch) Unlocked() { b.unlocked = true }

// takeLock calls the function that [lock] defines. A shell that has to give up leaves a note of
// [Options.Blocked], which lasts while its run opens the next shell.
func (o Options) takeLock() string {
	note := ""
	if len(o.Blocked) > 0 {
		write := string(sh.Cmd("printf", append([]string{`%s\n`}, o.Blocked...)...))
		note = `_s=$_disk/lock-wanted-` + Guard(o.Run)[:16] + `; if [ $_rc = 1 ]; then ` + write + ` >"$_s"; elif [ -e "$_s" ]; then rm -f "$_s"; fi 2>/dev/null; `
	}
	return `_m "start lock"; _lock; _rc=$?; ` + note + `_m "end lock $_rc"; case $_rc in 0 | 5 | 6) ;; *) exit 1 ;; esac
`
}

// ListBlocked prints the runs that wait for the lock, one on each line. It removes the notes of those
// that have stopped trying.
const ListBlocked sh.Script = `for f in "$_disk"/lock-wanted-*; do
  [ -f "$f" ] || continue
  if [ -n "$(find "$f" -mmin +1)" ]; then rm -f "$f"; else cat "$f"; fi
done`
