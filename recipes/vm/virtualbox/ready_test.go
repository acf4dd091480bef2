package virtualbox_test

import (
	"net"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox/vboxtest"
)

// guest says how the bastion behaves.
func (b *bench) guest(g vboxtest.Guest) {
	b.Change(b.t, func(w *vboxtest.World) { w.Guests["busybox"] = g })
}

func (b *bench) expectFailure(words ...string) {
	b.t.Helper()
	o := b.run(false, b.machines())
	if o.err == nil {
		b.t.Fatalf("nothing fails:\n%s", o.said())
	}
	for _, w := range words {
		if !strings.Contains(o.said(), w) {
			b.t.Errorf("what is said lacks %q:\n%s", w, o.said())
		}
	}
}

func TestMachineThatNeverBoots(t *testing.T) {
	b := newSmallBench(t)
	b.guest(vboxtest.Guest{Console: "Loading Linux\nKernel panic - not syncing\n"})
	b.expectFailure("busybox did not report its address within 2 seconds", "console.log:", "Kernel panic - not syncing")
	b.guest(vboxtest.Guest{})
	b.power("busybox", "poweroff")
	b.expectFailure("console.log is empty: does its base image have a console on ttyS0?")
}

func TestMachineOfAnotherAddress(t *testing.T) {
	b := newSmallBench(t)
	b.guest(vboxtest.Guest{Addresses: []string{"10.0.4.15", "192.168.56.77"}})
	b.expectFailure("busybox reports the address 10.0.4.15 192.168.56.77 and the inventory dials it at 192.168.56.3", "set ansible_host")
}

// VirtualBox takes connections to a forwarded port whether or not anyone
// listens behind it: only the words of an SSH server count.
func TestMachineWithoutGuestAdditions(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keyscan")
	b := newSmallBench(t)
	b.guest(vboxtest.Guest{Console: "no additions\n"})
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	words := make(chan string, 1)
	words <- ""
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			greeting := <-words
			words <- greeting
			_, _ = conn.Write([]byte(greeting))
			_ = conn.Close()
		}
	}()
	b.lab.Machines[0].Forward = listener.Addr().(*net.TCPAddr).Port
	b.expectFailure("busybox did not report its address within 2 seconds")
	<-words
	words <- "SSH-2.0-OpenSSH_9.2p1 Debian-2+deb12u3\r\n"
	b.up()
	if o := b.up(); o.Changed != 0 {
		t.Errorf("said:\n%s", o.said())
	}
}

func TestAddressThatIsReportedLate(t *testing.T) {
	b := newSmallBench(t)
	b.guest(vboxtest.Guest{Addresses: []string{"10.0.4.15", "192.168.56.3"}, Delay: 4})
	if o := b.up(); !strings.Contains(o.said(), "machine busybox is ready: changed") {
		t.Errorf("there was no wait:\n%s", o.said())
	}
}

func TestAddressOfAnEarlierBootDoesNotCount(t *testing.T) {
	const hangs = "busybox did not report its address"
	reported := func(m *vboxtest.Machine) {
		m.Properties = map[string]string{"/VirtualBox/GuestInfo/Net/0/V4/IP": "192.168.56.3", "/VirtualBox/GuestInfo/Net/Count": "1"}
	}
	b := newSmallBench(t)
	b.guest(vboxtest.Guest{})
	b.Change(t, func(w *vboxtest.World) { reported(w.Machine("debian-base-image")) })
	b.expectFailure(hangs)

	b.Change(t, func(w *vboxtest.World) { reported(w.Machine("busybox")) })
	b.power("busybox", "aborted")
	b.expectFailure(hangs)

	// Somebody has shut it down, and started it again.
	b.Change(t, func(w *vboxtest.World) {
		reported(w.Machine("busybox"))
		delete(w.Machine("busybox").Properties, "/VirtualBox/GuestInfo/Net/Count")
	})
	b.expectFailure(hangs)

	// A guest that resumes does not report its addresses again.
	b.Change(t, func(w *vboxtest.World) { reported(w.Machine("busybox")) })
	b.power("busybox", "saved")
	b.up()
}
