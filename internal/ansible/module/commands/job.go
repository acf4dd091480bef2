package commands

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/launch"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A job is a file that only its user can read. It begins with four lines: jobFormat, the
// boot ID, the [report] as JSON, and the guard's verdict. When the job ends, the file is
// replaced by one that goes on with the line "STATUS START END BYTES", that many bytes of
// standard output, and the standard error. STATUS is "late" if it was killed at its limit.
const jobFormat = "hrun job 1"

// jobDirectory sets hrun_jobs to the absolute path of the directory that holds the jobs.
func jobDirectory(c *module.Call) (sh.Script, error) {
	directory := `"${ANSIBLE_ASYNC_DIR:-$HOME/.ansible_async}"`
	v, defined, err := c.Var("ansible_async_dir")
	if defined && err == nil {
		directory, err = jinja.String(v)
		directory = string(login.Word(directory))
	}
	return login.Directory + "hrun_jobs=" + sh.Script(directory) + `
case $hrun_jobs in /*) ;; *) hrun_jobs=$PWD/$hrun_jobs ;; esac
hrun_boot=; { read -r hrun_boot </proc/sys/kernel/random/boot_id; } 2>/dev/null
`, err
}

// supervisor runs a job in a process group of its own, and records how it ends. Both
// scripts are piped, so that neither shows in a process list. The text is part of the
// digests of saved plans.
func supervisor(p launch.Process, limit time.Duration) sh.Script {
	return `{ f=$hrun_job; unset hrun_job
` + procgroup.Signal + `(umask 077; : >"$f.out"; : >"$f.err"; : >"$f.new")
start=$(date +%s.%N)
` + "printf %s " + sh.Word("{ "+string(launch.Piped(p.Started()))+"\nexit\n} </dev/null\n") + ` | setsid sh >>"$f.out" 2>>"$f.err" &
job=$!
{ sleep ` + sh.Script(strconv.Itoa(int(math.Ceil(limit.Seconds())))) + ` && : >"$f.late" && signal_group KILL $job; } &
wait $job
status=$?
if [ -e "$f.late" ]; then status=late; fi
bytes=$(wc -c <"$f.out")
{ cat "$f" && echo $status $start $(date +%s.%N) $bytes && head -c $bytes "$f.out" && cat "$f.err"; } >>"$f.new" && mv "$f.new" "$f"
rm -f "$f.out" "$f.err" "$f.late" "$f.new"
kill 0
} </dev/null >/dev/null 2>&1 &
`
}

// runningJobs prints a line with the IDs of the jobs that have this report, and that still have their output open.
func runningJobs(report string) sh.Script {
	return `for out in "$hrun_jobs"/j*.out; do
	{ read -r line && read -r line && IFS= read -r line; } <"${out%.out}" && [ "$line" = ` + sh.Word(report) + ` ] || continue
	for open in /proc/[0-9]*/fd/1; do
		if [ "$open" -ef "$out" ]; then out=${out##*/}; printf ' %s' "${out%.out}"; break; fi
	done
done
echo
`
}

// startJob starts the process in the background. There is a job even if the guard finds
// nothing to do, because a later task will ask for it.
func startJob(c *module.Call, p launch.Process, r report) (module.Result, error) {
	directory, err := jobDirectory(c)
	if err != nil {
		return nil, err
	}
	stored, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	start := func(limit time.Duration) sh.Script {
		return directory + p.Verdict() + `command -v setsid >/dev/null || { echo 'async needs the program setsid' >&2; exit 1; }
(umask 077; mkdir -p "$hrun_jobs") && hrun_job=$(mktemp "$hrun_jobs/j$$.XXXXXX") &&
printf '%s\n' ` + sh.Word(jobFormat) + ` "$hrun_boot" ` + sh.Word(string(stored)) + ` "$hrun_found" >"$hrun_job" || exit
if [ "$hrun_found" = ` + launch.Due + ` ]; then
	export hrun_job hrun_login hrun_locale hrun_path
	printf %s ` + sh.Word(string(supervisor(p, limit))) + ` | setsid sh || exit
fi
printf %s "$hrun_job"`
	}
	job := launch.Process{Title: p.Title, Script: start(c.Async), Actual: start(module.JobLimit(c.Async, 0)), Declared: p.Declared, Job: true}
	job.Actual = "(\n" + directory + runningJobs(string(stored)) + ") 2>/dev/null\n" + job.Actual
	job.Declared.Creates, job.Declared.Removes = "", ""
	o, err := c.Do(job)
	if err != nil || o.Planned {
		return nil, err
	}
	running, file, _ := strings.Cut(launch.Printed(o.Stdout), "\n")
	if running != "" {
		c.Warn("an earlier job with the same command is still running:" + running)
	}
	return module.Result{"ansible_job_id": path.Base(file), "results_file": file, "started": true, "finished": false}, nil
}

// asyncStatus is work that always runs, and not a probe, because a job ends without any
// change by hrun: an earlier answer cannot be reused.
func asyncStatus(c *module.Call) (module.Result, error) {
	c.Require("jid")
	id, cleanup := c.String("jid"), c.Choice("mode", "status", "cleanup") == "cleanup"
	if strings.ContainsAny(id, "/\n") {
		c.Invalid("%q is not the ID of a job", id)
	}
	directory, err := jobDirectory(c)
	if err != nil {
		return nil, err
	}
	action := sh.Script(`cat "$f"`)
	if cleanup {
		action = `rm "$f" && echo erased`
	}
	o, err := c.Do(launch.Process{Title: "async_status " + id, Script: directory + `f=$hrun_jobs/` + sh.Word(id) + `
printf '%s\n' "$f" "$hrun_boot"
if [ -f "$f" ]; then ` + action + "; fi"})
	if err != nil || o.Planned {
		return module.Result{"changed": false}, err
	}
	file, rest, _ := strings.Cut(launch.Printed(o.Stdout), "\n")
	boot, job, _ := strings.Cut(rest, "\n")
	result := module.Result{"changed": false, "ansible_job_id": id, "results_file": file, "started": true, "finished": true, "stdout": "", "stderr": ""}
	switch {
	case job == "":
		return result, errors.New("could not find job")
	case cleanup:
		delete(result, "results_file")
		result["erased"], result["started"], result["finished"] = file, false, false
		return result, nil
	}
	ended, err := readJob(job, boot)
	secrets, _ := jinja.List(ended[newSecrets])
	for _, secret := range secrets {
		c.Conceal(fmt.Sprint(secret))
	}
	delete(ended, newSecrets)
	maps.Copy(result, ended)
	return result, err
}

// newSecrets is the key under which a module of ansible-core 2.22 or later lists the secrets in its result.
const newSecrets = "_ansible_new_secrets"

// readJob returns the result in a job's file, given the host's current boot ID.
func readJob(job, boot string) (module.Result, error) {
	if strings.HasPrefix(job, "{") {
		return readBridgedJob(job)
	}
	var r report
	lines := strings.SplitN(job, "\n", 6)
	if len(lines) < 5 || lines[0] != jobFormat || json.Unmarshal([]byte(lines[2]), &r) != nil || len(r.Argv) == 0 {
		return nil, errors.New("the job was not started by this version of hrun")
	}
	switch {
	case lines[3] != launch.Due:
		return r.result(ending{Found: lines[3]})
	case len(lines) == 5 && lines[1] != boot:
		return nil, errors.New("the host rebooted before the job finished")
	case len(lines) == 5:
		return module.Result{"finished": false}, nil
	}
	var status, start, end string
	var size int
	if _, err := fmt.Sscan(lines[4], &status, &start, &end, &size); err != nil || size < 0 || size > len(lines[5]) {
		return nil, errors.New("the output of the job is incomplete")
	}
	e := ending{Found: launch.Due, Stdout: launch.Printed(lines[5][:size]), Stderr: launch.Printed(lines[5][size:]), Start: instant(start), End: instant(end)}
	if status == "late" {
		return module.Result{"stdout": e.Stdout, "stderr": e.Stderr, "msg": "Timeout exceeded"}, errors.New("the job was killed at its time limit")
	}
	var err error
	e.Status, err = strconv.Atoi(status)
	result, failure := r.result(e)
	return result, cmp.Or(err, failure)
}

// readBridgedJob returns the result in the file of a job that Ansible has started for a bridged
// module. That is the module's own once it has ended.
func readBridgedJob(job string) (module.Result, error) {
	v, err := jinja.FromJSON(job)
	written, ok := v.(*jinja.Dict)
	if err != nil || !ok {
		return module.Result{"finished": false}, nil // it is being written
	}
	result := module.Result{}
	for key, item := range written.All {
		result[fmt.Sprint(key)] = item
	}
	if _, running := result["started"]; running {
		return module.Result{"finished": false}, nil
	}
	if failed, _ := jinja.Truth(result["failed"]); failed {
		return result, fmt.Errorf("the job has failed: %v", result["msg"])
	}
	return result, nil
}

// instant parses the output of date +%s.%N. busybox may not know %N.
func instant(text string) time.Time {
	var seconds, nanoseconds int64
	_, _ = fmt.Sscanf(text, "%d.%d", &seconds, &nanoseconds)
	return time.Unix(seconds, nanoseconds)
}
