package atomicwrite

import "github.com/hrun-dev/hrun/tasks/sh"

// BackUp returns a command that copies the file that a shell word names to
// PATH.NUMBER.DATE@TIME~, and sets $backup to that. It never replaces an earlier backup. The copy
// has the owner, mode, times, ACL, extended attributes and label of the file. As in Ansible, chown(2)
// clears its set-ID bits unless the file is the caller's own.
func BackUp(word sh.Script) sh.Script {
	return `backup=$(p=` + word + ` i=$$ t=$(date +%Y-%m-%d@%H:%M:%S) || exit
while [ -e "$p.$i.$t~" ] || [ -L "$p.$i.$t~" ]; do i=$((i + 1)); done
umask 077
b=$p.$i.$t~
cp -L --preserve=all -- "$p" "$b" 2>/dev/null || cp -pL -- "$p" "$b" || exit
if [ -u "$b" ] || [ -g "$b" ]; then [ -O "$b" ] && [ -G "$b" ] || chown -h -- "$(stat -c %u:%g -- "$b")" "$b" || exit; fi
printf %s "$b")`
}
