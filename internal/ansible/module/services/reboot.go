package services

import (
	"cmp"
	"errors"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const bootID = "/proc/sys/kernel/random/boot_id"

func reboot(c *module.Call) (module.Result, error) {
	delay, timeout := max(c.Int("pre_reboot_delay", 0), 0)/60*60, max(c.Int("reboot_timeout", 600), 1)
	settle, test := c.Int("post_reboot_delay", 0), c.String("test_command")
	if c.Has("boot_time_command") {
		c.Warn("reboot ignores boot_time_command, and waits for the kernel's boot ID to change")
	}
	b := boot{Command: rebootCommand(c, delay), Seconds: delay + timeout}
	here, _, err := c.Read(bootID)
	if err != nil && runtime.GOOS == "linux" {
		return nil, err
	}
	there, err := c.Do(boot{})
	if err != nil {
		return nil, err
	}
	result := module.Result{"changed": false, "rebooted": false, "elapsed": 0}
	b.Ends = there.Before
	switch b.Ends {
	case "":
		return result, errors.New("the host does not report its boot ID")
	case string(here):
		return result, errors.New("rebooting this host would reboot the control node")
	}
	start := time.Now()
	o, err := c.Do(b)
	if err != nil {
		return result, err
	}
	if o.Planned {
		return module.Result{"rebooted": true}, nil
	}
	err = c.Sleep(seconds(settle))
	if test != "" && err == nil {
		// Until gives up on a missing command, but a file system may yet be mounted.
		_, err = c.Do(Until{Name: "test_command succeeds", Holds: sh.Cmd("sh", "-c", test) + " || exit 1", Within: seconds(timeout)})
	}
	return module.Result{"changed": true, "rebooted": true, "elapsed": since(start)}, err
}

// rebootCommand returns the script that sets "$@" to the command that asks for the reboot,
// or exits if there is none.
func rebootCommand(c *module.Call, delay int) sh.Script {
	paths := c.Strings("search_paths")
	if !c.Has("search_paths") {
		paths = []string{"/sbin", "/bin", "/usr/sbin", "/usr/bin", "/usr/local/sbin"}
	}
	find := "search() { " + sh.Cmd("set", append([]string{"--"}, paths...)...) + `
	for dir; do program=$dir/$name; if [ -x "$program" ]; then return; fi; done
	return 1
}
`
	missing := func(name string) sh.Script {
		return sh.Cmd("echo", `Unable to find command "`+name+`" in search paths: `+strings.Join(paths, ", ")) + " >&2; exit 1"
	}
	custom := strings.TrimSpace(c.String("reboot_command"))
	name, arguments, _ := strings.Cut(custom, " ")
	switch {
	case strings.HasPrefix(custom, "/"):
		return sh.Cmd("set", "--", "sh", "-c", custom)
	case custom != "":
		return find + "name=" + sh.Word(name) + "\nsearch || { " + missing(name) + "; }\n" + sh.Cmd("set", "--", "sh", "-c", `"$0" `+arguments) + ` "$program"`
	}
	// busybox has no shutdown.
	return find + `if name=shutdown; search; then set -- "$program" -r ` + sh.Word("+"+strconv.Itoa(delay/60)) + " " + sh.Word(cmp.Or(c.String("msg"), "Reboot initiated by hrun")) + `
elif name=reboot; search; then ` + sh.Cmd("set", "--", "sh", "-c", "sleep "+strconv.Itoa(delay)+` && "$0"`) + ` "$program"
else ` + missing("shutdown") + "\nfi"
}

// boot is the task that ends one boot of a host. The zero value only reads the boot ID.
type boot struct {
	Ends    string    // what the probe printed
	Command sh.Script // see [rebootCommand]
	Seconds int       // the limit for going down, and again for coming back
}

func (b boot) String() string {
	if b.Ends == "" {
		return "boot ID"
	}
	return "reboot"
}

// Probe fails if the host lacks the command.
func (b boot) Probe() sh.Script { return b.Command + "\ncat " + bootID }

func (b boot) Sample() (before, after string) { return cmp.Or(b.Ends, "first\n"), "second\n" }

// Plan keeps its script running until the host goes down, even if the shutdown ends the
// command or a sleep first.
func (b boot) Plan(got string) (tasks.Change, error) {
	if b.Ends == "" || got != b.Ends {
		return tasks.Change{}, nil
	}
	limit := sh.Script(strconv.Itoa(b.Seconds))
	return tasks.Change{Reboots: seconds(b.Seconds), Steps: []tasks.Step{{
		Op: tasks.Run, Field: "reboot", Was: "due", Want: "done",
		Summary: tasks.Summary{Planned: "would reboot", Done: "rebooted", Complete: true},
		Do: b.Command + `
"$@"
rc=$? n=0
[ $rc = 0 ] || [ $rc -gt 128 ] || exit $rc
while [ $((n += 1)) -le ` + limit + ` ]; do sleep 1; done
echo 'the host did not go down within ` + limit + ` s' >&2
exit 1`,
	}}}, nil
}
