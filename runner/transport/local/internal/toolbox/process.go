package toolbox

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/localos/bootid"
)

// hrun-self prints the process group and the boot ID, which a session reads from /proc on Linux.
func self([]string) error {
	_, err := fmt.Println(syscall.Getpgrp(), cmp.Or(bootid.ID(), "control-node"))
	return err
}

// setsid COMMAND...
func setsid(args []string) error {
	if len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return errOther
	}
	cmd := command(args)
	if cmd.Err != nil {
		return start(cmd)
	}
	if _, err := syscall.Setsid(); err == nil {
		return syscall.Exec(cmd.Path, args, os.Environ())
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // the leader of a group cannot start a session
	return start(cmd)
}

// timeout [-s SIGNAL] SECONDS COMMAND...
//
// As in BusyBox, only the command gets the signal, and not its children.
func timeout(args []string) error {
	stop := syscall.SIGTERM
	if len(args) > 1 && args[0] == "-s" {
		stop, args = unix.SignalNum("SIG"+strings.TrimPrefix(args[1], "SIG")), args[2:]
	}
	if len(args) < 2 || stop == 0 {
		return errOther
	}
	seconds, err := strconv.ParseFloat(args[0], 64)
	if err != nil || seconds < 0 {
		return errOther
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM)
	cmd := command(args[1:])
	if err := start(cmd); err != nil {
		return err
	}
	go func() {
		for s := range signals {
			_ = cmd.Process.Signal(s)
		}
	}()
	timer := time.AfterFunc(cmp.Or(time.Duration(seconds*float64(time.Second)), 1<<62), func() { signals <- stop })
	if err := cmd.Wait(); cmd.ProcessState == nil {
		return err
	}
	switch ended := cmd.ProcessState.Sys().(syscall.WaitStatus); {
	case !timer.Stop() && stop != syscall.SIGKILL: // as in GNU, that shows as 137
		return status(124)
	case ended.Signaled():
		return status(128 + ended.Signal())
	default:
		return status(ended.ExitStatus())
	}
}

func command(args []string) *exec.Cmd {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	return cmd
}

func start(cmd *exec.Cmd) error {
	if err := cmd.Start(); err != nil {
		complain(err)
		return status(127)
	}
	return nil
}

// date +FORMAT, where the format ends in %N
func date(args []string) error {
	if len(args) != 1 || !strings.HasPrefix(args[0], "+") || !strings.HasSuffix(args[0], "%N") || strings.Contains(args[0], "%%") {
		return errOther
	}
	now := time.Now()
	return system("date", []string{strings.NewReplacer("%s", fmt.Sprint(now.Unix()), "%N", fmt.Sprintf("%09d", now.Nanosecond())).Replace(args[0])})
}
