package qemu

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/internal/provider"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Disks creates a machine's copy-on-write system disk and its additional disks.
// Before anything is changed, it also rejects changes that would lose data or
// need a restart.
//
// Deprecated: This type is an implementation detail. Use the tasks that
// [Provider] returns.
type Disks struct {
	Lab, Machine string
	Dir          string // of the machine
	Origin       Origin
	Seed         string // digest of the seed, see [SeedDisk]
	Further      []lab.Disk
	Hardware     string // as described, see [Running]
	Remake       bool   // recreate the machine if its image or seed changed; unchanged additional disks are kept
	Restart      bool   // the machine may be switched off and on

	stored *provider.StoredSeed
}

func disks(l lab.Lab, m lab.Machine) Disks {
	return Disks{
		Lab: l.Name, Machine: m.Name, Dir: l.MachineDir(m.Name), Origin: originOf(l, m), Seed: m.Seed.Digest(), Further: m.Disks,
		Hardware: hardware(l, m), Remake: l.Remake, Restart: l.Restart, stored: provider.StoredSeedOf(l, m),
	}
}

func (d Disks) String() string { return "disks of machine " + d.Machine }

// description lists what the machine is created from. It is written last, so it
// also marks the disks as complete.
func (d Disks) description() string { return d.describe(d.Seed) }

func (d Disks) describe(seed string) string {
	return fmt.Sprintf("image %s\nseed %s\n", d.Origin.disk(), seed)
}

// file returns the name of a further disk, which says its size, too.
func file(disk lab.Disk) string { return fmt.Sprintf("disk-%s-%d", disk.Name, disk.Size) }

// Probe prints whether the machine has ever run, whether it is running and with
// what hardware, its additional disks, and its description.
func (d Disks) Probe() sh.Script {
	return d.stored.Probe() + hypervisor.With(hypervisor.Tree+`group=$tree/machine/$machine
`+hypervisor.Alive+`[ "$state" = running ] || state=new
[ "$state" = running ] || [ ! -e "$dir/hardware" ] || state=off
echo "$state"
for disk in "$dir"/disk-*; do
	[ ! -e "$disk" ] || echo "${disk##*/}"
done
if [ "$state" = running ]; then sed 's/^/hardware /' "$dir/hardware" || exit; fi
[ ! -e "$dir/description" ] || cat "$dir/description"`, "lab", d.Lab, "machine", d.Machine, "dir", d.Dir)
}

// found is the parsed probe output.
type found struct {
	state       string   // "new", "off" or "running"
	disks       []string // names of files
	hardware    string
	description string
}

func parse(got string) (f found, err error) {
	for line := range strings.Lines(got) {
		text := strings.TrimSuffix(line, "\n")
		hardware, isHardware := strings.CutPrefix(text, "hardware ")
		switch {
		case text == "new" || text == "off" || text == "running":
			f.state = text
		case strings.HasPrefix(text, "disk-"):
			f.disks = append(f.disks, text)
		case isHardware:
			f.hardware += hardware + "\n"
		default:
			f.description += line
		}
	}
	if f.state == "" {
		return f, fmt.Errorf("the probe printed %q", got)
	}
	return f, nil
}

// Plan creates missing disks. It discards data only if Remake is set, and
// allows hardware changes to a running machine only if Restart is set.
func (d Disks) Plan(got string) (c tasks.Change, err error) {
	kept, got := d.stored.Parse(got)
	f, err := parse(got)
	if err != nil {
		return c, err
	}
	want := d.description()
	if kept != nil && f.description == d.describe(kept.Digest()) {
		want = f.description
	}
	free := f.state == "new" || f.description == "" || d.Remake
	if f.description != want && !free {
		was, is := provider.Differing(f.description, want, ", ")
		return c, &ChangedError{Machine: d.Machine, Was: was, Want: is}
	}
	remade := f.description != want
	if was, is := provider.Differing(f.hardware, d.Hardware, ", "); !remade && f.state == "running" && was != is && !d.Restart {
		return c, &RunningError{Machine: d.Machine, Was: was, Want: is}
	}
	if remade {
		op := tasks.Update
		if f.description == "" {
			op = tasks.Create
		}
		c.Add(tasks.Step{Op: op, Field: "description", Was: f.description, Want: want, Do: d.make()})
	}
	err = d.further(&c, f, free)
	return c, err
}

// further plans the further disks.
func (d Disks) further(c *tasks.Change, f found, free bool) error {
	var wanted []string
	for _, disk := range d.Further {
		wanted = append(wanted, file(disk))
	}
	for _, name := range f.disks {
		if slices.Contains(wanted, name) {
			continue
		}
		if !free {
			return &DiskError{Machine: d.Machine, Disk: strings.TrimPrefix(name, "disk-")}
		}
		c.Differ("disk "+name, "present", "absent", hypervisor.With(hypervisor.End+`end "$lab/machine/$machine" && rm -f "$dir/$disk"`,
			"lab", d.Lab, "machine", d.Machine, "dir", d.Dir, "disk", name))
	}
	for i, name := range wanted {
		if !slices.Contains(f.disks, name) {
			c.Add(tasks.Step{Op: tasks.Create, Field: "disk " + d.Further[i].Name, Was: "none", Want: strconv.Itoa(d.Further[i].Size) + " MiB", Do: hypervisor.With(
				`qemu-img create -q -f qcow2 "$dir/disk.new" "$size" >&2 && mv "$dir/disk.new" "$dir/$disk"`,
				"dir", d.Dir, "disk", name, "size", strconv.Itoa(d.Further[i].Size)+"M")})
		}
	}
	return nil
}

// make stops the machine and recreates its system disk. Additional disks are
// kept.
func (d Disks) make() sh.Script {
	return hypervisor.With(hypervisor.End+`end "$lab/machine/$machine" || exit
mkdir -p "$dir" && chmod 700 "$dir" && rm -f "$dir/description" "$dir/hardware" "$dir/system" "$dir"/seed-* || exit
format=$(`+formatOf+`) && qemu-img create -q -f qcow2 -F "$format" -b "$disk" "$dir/system" >&2 &&
printf %s "$description" >"$dir/description.new" && mv "$dir/description.new" "$dir/description"`,
		"lab", d.Lab, "machine", d.Machine, "dir", d.Dir, "disk", d.Origin.disk(), "description", d.description())
}
