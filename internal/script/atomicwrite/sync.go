package atomicwrite

import "github.com/hrun-dev/hrun/tasks/sh"

// Sync is the command that writes the files and directories that follow it to the disk, and nothing else.
//
// Without -d, the sync(1) of uutils flushes every file system. With it, ext4 in older kernels does not flush a
// rename. So scripts use -d unless the shell has run [ChooseSync], and knows that it is not needed.
const Sync sh.Script = `sync ${hrun_sync--d}`

// ChooseSync asks once whether sync(1) is one that calls fsync(2) for its arguments. So does the
// substitute on macOS. The answer also tells [Leave] whether the tools are those of BusyBox.
const ChooseSync = `[ -z "${hrun_tools-}" ] || hrun_sync=
[ -n "${hrun_sync+set}" ] || case $(exec sync --help </dev/null 2>&1 9>&-) in
*'GNU coreutils'*) hrun_sync= ;; *BusyBox*) hrun_sync= hrun_busybox=yes ;; *) hrun_sync=-d ;; esac
`

// Syncing a path takes the right to read it. A user who lacks that syncs the whole file system.
const (
	syncCandidate = `if [ -r "./$n" ]; then ` + Sync + ` "./$n"; else sync -f .; fi`
	syncParent    = `if [ -r .. ]; then ` + Sync + ` ..; else sync -f .; fi`
)
