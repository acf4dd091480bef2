package mount

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// The kernel may list a mount with another type or source than fstab. That does not cause a remount.
func TestMountedUnderAnotherName(t *testing.T) {
	at := func(m Mount) func(string) tasks.Task {
		return func(root string) tasks.Task {
			m := m
			m.root, m.Path = root, root+"/mnt"
			m.Source = strings.ReplaceAll(m.Source, "ROOT", root)
			return m
		}
	}
	with := func(setup func(testing.TB, string), files map[string]string) func(testing.TB, string) {
		return func(t testing.TB, root string) {
			setup(t, root)
			for name, body := range files {
				if err := os.MkdirAll(filepath.Dir(root+name), 0o755); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(root+name, []byte(strings.ReplaceAll(body, "ROOT", root)), 0o644); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	// udev's link leads to a device that every machine has.
	labelled := func(t testing.TB, root string) {
		machine("36 20 8:17 / DIR rw,relatime - ext4 /dev/root rw\n", "LABEL=data DIR ext4\n")(t, root)
		if err := os.MkdirAll(root+"/dev/disk/by-label", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink("/dev/null", root+"/dev/disk/by-label/data"); err != nil {
			t.Fatal(err)
		}
	}
	helpers := kernel()
	helpers["mount.glusterfs"], helpers["mount.efs"], helpers["mount.fuse"], helpers["mount.ceph"] = "exit 1", "exit 1", "exit 1", "exit 1"
	gluster := Mount{Source: "srv1:/gv0", Type: "glusterfs"}
	live := func(kind, source string) string {
		return "36 20 0:30 / DIR rw,nosuid,nodev,relatime - " + kind + " " + source + " rw\n"
	}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "device of the kernel's own", Task: at(Mount{Source: "LABEL=data", Type: "ext4"}), Commands: kernel(), InSync: true,
			Setup: with(labelled, map[string]string{"/sys/dev/block/8:17/uevent": "MAJOR=8\nDEVNAME=null\n"})},
		taskstest.Case{Name: "another device", Task: at(Mount{Source: "LABEL=data", Type: "ext4"}), Commands: kernel(),
			Setup: with(labelled, map[string]string{"/sys/dev/block/8:17/uevent": "MAJOR=8\nDEVNAME=sdb1\n"})},
		taskstest.Case{Name: "image", Task: at(Mount{Source: "ROOT/an image", Type: "ext4"}), Commands: kernel(), InSync: true,
			Setup: with(machine("36 20 7:0 / DIR rw,relatime - ext4 /dev/loop0 rw\n", `DIR/../an\040image DIR ext4`+"\n"), map[string]string{
				"/an image": "", "/sys/dev/block/7:0/loop/backing_file": "ROOT/an image\n", "/etc/fstab": `ROOT/an\040image ROOT/mnt ext4` + "\n"})},
		taskstest.Case{Name: "image of a CD", Task: at(Mount{Source: "ROOT/image", Type: "iso9660", Options: []string{"loop"}, State: Ephemeral}), Commands: kernel(), InSync: true,
			Setup: with(machine("36 20 7:0 / DIR ro,relatime - iso9660 /dev/loop0 ro,nojoliet\n", ""), map[string]string{
				"/image": "", "/sys/dev/block/7:0/loop/backing_file": "ROOT/image\n"})},
		taskstest.Case{Name: "btrfs of two devices", Task: at(Mount{Source: "ROOT/dev/vdb1", Type: "btrfs"}), Commands: kernel(), InSync: true,
			Setup: with(machine("36 20 0:40 / DIR rw,relatime - btrfs /dev/vda1 rw,subvolid=5,subvol=/\n", ""), map[string]string{
				"/sys/fs/btrfs/x/devices/vda1": "", "/sys/fs/btrfs/x/devices/vdb1": "", "/etc/fstab": "ROOT/dev/vdb1 ROOT/mnt btrfs\n"})},
		taskstest.Case{Name: "FUSE", Task: at(gluster), Commands: helpers, Setup: machine(live("fuse.glusterfs", "srv1:gv0"), "srv1:/gv0 DIR glusterfs\n"), InSync: true},
		taskstest.Case{Name: "FUSE without a line", Task: at(gluster), Commands: helpers, Setup: machine(live("fuse.glusterfs", "srv2:/gv0"), "")},
		taskstest.Case{Name: "FUSE for now", Task: at(Mount{Source: gluster.Source, Type: gluster.Type, State: Ephemeral}), Commands: helpers, InSync: true,
			Setup: machine(live("fuse.glusterfs", "srv1:gv0"), "srv1:/gv1 DIR glusterfs\n")},
		taskstest.Case{Name: "another volume for now", Task: at(Mount{Source: gluster.Source, Type: gluster.Type, State: Ephemeral}), Commands: helpers,
			Setup: machine(live("fuse.glusterfs", "srv1:old"), "")},
		taskstest.Case{Name: "another type for now", Task: at(Mount{Source: gluster.Source, Type: gluster.Type, State: Ephemeral}), Commands: helpers,
			Setup: machine(live("tmpfs", "tmpfs"), "")},
		taskstest.Case{Name: "another type in spite of its line", Task: at(gluster), Commands: helpers, Setup: machine(live("tmpfs", "tmpfs"), "srv1:/gv0 DIR glusterfs\n")},
		taskstest.Case{Name: "EFS for now", Task: at(Mount{Source: "fs-1:/", Type: "efs", State: Ephemeral}), Commands: helpers, InSync: true,
			Setup: machine("36 20 0:30 / DIR rw,relatime - nfs4 127.0.0.1:/ rw\n", "")},
		taskstest.Case{Name: "another server for now", Task: at(Mount{Source: "fs-1:/", Type: "efs", State: Ephemeral}), Commands: helpers,
			Setup: machine(live("nfs4", "nas:/home"), "")},
		taskstest.Case{Name: "CephFS for now", Task: at(Mount{Source: "mon1:/", Type: "ceph", State: Ephemeral}), Commands: helpers, InSync: true,
			Setup: machine("36 20 0:30 / DIR rw,relatime - ceph admin@1.fs=/ rw\n", "")},
		taskstest.Case{Name: "no program", Task: at(gluster), Commands: kernel(), Setup: machine("", ""), Refused: "the host has no mount.glusterfs"},
		taskstest.Case{Name: "NFS without its program", Task: at(Mount{Source: "nas:/home", Type: "nfs4"}), Commands: kernel(), Setup: machine("", ""), Refused: "the host has no mount.nfs4"},
		taskstest.Case{Name: "NFS by its address", Task: at(Mount{Source: ":/home", Type: "nfs4", Options: []string{"addr=192.0.2.1"}}), Commands: kernel(), Setup: machine("", "")},
		taskstest.Case{Name: "another type without a line", Task: at(gluster), Commands: helpers, Setup: machine(live("tmpfs", "tmpfs"), "")},
		taskstest.Case{Name: "link to another device", Task: at(Mount{Source: "ROOT/dev/data", Type: "ext4"}), Commands: kernel(), Setup: func(t testing.TB, root string) {
			with(machine("36 20 8:17 / DIR rw,relatime - ext4 ROOT/dev/data rw\n", ""), map[string]string{"/sys/dev/block/8:17/uevent": "DEVNAME=sdb1\n"})(t, root)
			if err := os.Symlink("vdb1", root+"/dev/data"); err != nil {
				t.Fatal(err)
			}
		}},
		taskstest.Case{Name: "another volume", Task: at(gluster), Commands: helpers, Setup: machine(live("fuse.glusterfs", "srv1:/gv1"), "srv1:/gv1 DIR glusterfs\n")},
		taskstest.Case{Name: "a disk where a volume should be", Task: at(gluster), Commands: helpers,
			Setup: with(machine("36 20 8:17 / DIR rw,relatime - ext4 /dev/sdb1 rw\n", ""), map[string]string{"/sys/dev/block/8:17/uevent": "DEVNAME=sdb1\n"})},
		taskstest.Case{Name: "type fuse", Task: at(Mount{Source: "sshfs#a@b:/c", Type: "fuse"}), Commands: helpers, InSync: true,
			Setup: machine(live("fuse.sshfs", "a@b:/c"), "sshfs#a@b:/c DIR fuse\n")},
		taskstest.Case{Name: "several directories", Task: at(Mount{Source: "/a:/b", Type: "fuse.mergerfs"}), Commands: helpers, Setup: machine("", "")},
		taskstest.Case{Name: "EFS", Task: at(Mount{Source: "fs-1:/", Type: "efs"}), Commands: helpers, InSync: true,
			Setup: machine("36 20 0:30 / DIR rw,relatime - nfs4 127.0.0.1:/ rw\n", "fs-1:/ DIR efs\n")},
	)
}

// Nothing is unmounted for a disk that is not there, even if a program would mount it.
func TestMissingDiskOfAProgram(t *testing.T) {
	disk := Mount{Source: "/dev/disk/by-id/usb-X", Path: "/mnt", Type: "ntfs"}
	for _, live := range []string{"place directory\n", "mount fuseblk /dev/sdb1 rw rw /\nreal /dev/sdb1\n", "mount tmpfs tmpfs rw rw /\n"} {
		c, err := disk.Plan("source\nhelper\n" + live + "file 644 0:0 root:root\ntext\n")
		if err == nil || !strings.Contains(err.Error(), "does not exist") {
			t.Errorf("%s: %v, %s", live, err, c.Script())
		}
	}
}

// The whole disk is not mounted again where a directory of it was.
func TestBindIsMountedAgain(t *testing.T) {
	c, err := Mount{Source: "none", Path: "/mnt", Type: "tmpfs"}.Plan("source none\nmount ext4 /dev/sdb1 rw rw /sub\nreal /dev/sdb1\nfile 644 0:0 root:root\ntext\n")
	if script := string(c.Script()); err != nil || strings.Contains(script, "/dev/sdb1") || !strings.Contains(script, "{ mount /mnt; }") {
		t.Errorf("%v: %s", err, script)
	}
}

// The kernel makes a root read-only that is to be unmounted.
func TestRootIsNotUnmounted(t *testing.T) {
	root := Mount{Source: "LABEL=root", Path: "/", Type: "btrfs", Options: []string{"noatime", "subvol=@"}}
	const table = "file 644 0:0 root:root\ntext\nLABEL=root / btrfs noatime,subvol=@ 0 0\n"
	for got, want := range map[string]string{
		"source /dev/vda1\nmount btrfs /dev/root rw,noatime rw,subvol=/@\n":                  "",
		"source /dev/vda1\nmount btrfs /dev/root rw,relatime rw,subvol=/@\nreal /dev/vda1\n": "mount -o 'remount,",
		"source /dev/vda1\nmount btrfs /dev/vda1 rw,noatime rw,subvol=/x\n":                  "changing that needs a reboot",
		"source /dev/vda1\nmount btrfs /dev/root rw,noatime rw,subvol=/@\nreal /dev/vdb1\n":  "changing that needs a reboot",
		"source /dev/vda1\nmount ext4 /dev/root rw,noatime rw\n":                             "changing that needs a reboot",
	} {
		c, err := root.Plan(got + table)
		is := string(c.Script())
		if err != nil {
			is = err.Error()
		}
		if !strings.Contains(is, want) || (is == "") != (want == "") {
			t.Errorf("of\n%s the plan is\n%s, want %s", got, is, want)
		}
	}
	for _, state := range []State{Unmounted, Absent} {
		if err := (Mount{Path: "/", State: state}).Validate(); err == nil {
			t.Errorf("Validate accepts state %d", state)
		}
	}
}
