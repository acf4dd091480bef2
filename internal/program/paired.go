package program

import "github.com/hrun-dev/hrun/tasks/sh"

// RemoteShell is for the scripts of a step that is [Probing.Paired]. Like ssh(1), it joins its
// arguments, runs them on the step's host, and exits with their status. It works once in a script,
// and expects to be the program of a shell.
//
// The command goes out on descriptor 4, followed by a NUL byte and its input. Its output arrives on
// 3, and its status on 5.
const RemoteShell sh.Script = `printf '%s\0' "$*" >&4; exec 6<&0; cat <&6 >&4 & exec 4>&- 6<&-; cat <&3; exec >&-
read -r status <&5; exit "${status:-255}"`
