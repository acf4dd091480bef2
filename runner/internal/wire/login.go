package wire

import "github.com/hrun-dev/hrun/tasks/sh"

// LoginUmask restores the umask that the shell started with.
const LoginUmask sh.Script = "umask $hrun_umask\n"
