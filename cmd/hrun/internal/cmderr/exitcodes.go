package cmderr

// ExitCodes documents the exit codes, for --help and the reference.
const ExitCodes = `Exit codes:
    0  success: every host is in the desired state, or the check completed
    1  invalid inventory, recipe or parameters, or you declined a destructive
       run; nothing was changed
    2  a task or command failed on a host, or another run holds its lock
    3  changes are pending (--check --exit-code), a second run would make
       changes (--assert-idempotent), or a saved plan is stale or untrusted
    4  a required host was unreachable, and no task failed
    5  a host pattern, tag, stage or recipe name matches nothing
   64  invalid command line
   74  the run succeeded, but its output could not be written (full disk or
       closed pipe)
  129  interrupted by SIGHUP
  130  interrupted by SIGINT
  143  interrupted by SIGTERM; on all three signals, the run first stops the
       running tasks, releases the locks and prints the recap`
