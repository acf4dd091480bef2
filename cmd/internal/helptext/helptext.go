// Package helptext has the paragraphs of help that hrun and hrun-temporal share.
package helptext

// Apply describes what the apply command does wherever it runs.
const Apply = `A name that ends in .yml or .yaml is an Ansible playbook, and so is
NAMESPACE.COLLECTION.NAME. Playbooks need no inventory to run on localhost.

--check prints what would change, and changes nothing. --assert-idempotent
follows a run that made changes with a check, which must find nothing to do;
the recap counts anything that it finds as planned. That includes a command
that runs every time.

If a recipe would destroy data, apply asks for confirmation before it starts.
Without a terminal, you must pass --yes.`

// ExitCodes documents the exit codes, for --help and the reference.
const ExitCodes = `Exit codes:
    0  success: every host is in the desired state, or the check completed
    1  invalid inventory, recipe or parameters, or you declined a destructive
       run; nothing was changed
    2  a task or command failed on a host, another run holds its lock, or a
       run ended early and may have made changes
    3  changes are pending (--check --exit-code), a second run would make
       changes (--assert-idempotent), or a saved plan is stale or untrusted,
       or its run did not reach a planned task
    4  a required host was unreachable, and no task failed
    5  a host pattern, tag, stage or recipe name matches nothing
    6  nothing is planned, but some tasks or hosts could not be checked
       (--check --detailed-exit-code)
   64  invalid command line
   74  the run succeeded, but its output could not be written (full disk or
       closed pipe)
  129  interrupted by SIGHUP
  130  interrupted by SIGINT
  143  interrupted by SIGTERM; on all three signals, the run first stops the
       running tasks, releases the locks and prints the recap`
