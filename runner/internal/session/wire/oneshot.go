package wire

// oneShotState moves the state directory out of the home, where it would be in the way of a task that
// needs that empty or removes it. One that a login of that user has created stays in use.
//
// The directory exists only while it is in use, or it would outlive the account; see [oneShotEnd].
// Each shell holds a shared lock on it, on descriptor 3, and tries again if the last user has just
// removed it. Without flock or /proc, the directory stays.
const oneShotState = `
_pinned=
_pin() {
  command -v flock >/dev/null && [ -d /proc/$$/fd ] || return 0
  { command exec 3<"$_s"; } 2>/dev/null && [ -O /proc/$$/fd/3 ] && flock -s 3 3<&3 &&
  [ ! -L "$_s" ] && [ /proc/$$/fd/3 -ef "$_s" ] && _pinned=$_s
}
if [ "$hrun_state" != /var/lib/hrun ] && [ ! -O "$hrun_state" ]; then
  for _s in /var/tmp /var/tmp /var/tmp /tmp /dev/shm; do
    _s=$_s/hrun-state-$(id -u)
    mkdir -m 700 "$_s" 2>/dev/null
    if [ -d "$_s" ] && [ ! -L "$_s" ] && [ -O "$_s" ] && _pin; then hrun_state=$_s; break; fi
  done
fi`

// oneShotEnd ends a one-shot shell. It removes the directory unless that has other files, such as
// an upload for a later batch, or another shell uses it. A login without a home holds only the lock.
const oneShotEnd = `if [ -n "${_pinned-}" ]; then
  exec 4>&- 5>&- 9>&-
  (flock -n 3 3<&3 && cd "$_pinned" && flock -n lock rm -f lock lock[-.]* && rmdir "$_pinned") >/dev/null 2>&1
fi
exit 0
`
