package facts

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	storageFiles = `/sys/block/*/size /sys/block/*/removable /sys/block/*/dm/name /sys/block/*/device/vendor /sys/block/*/device/model
/sys/block/*/queue/rotational /sys/block/*/queue/scheduler /sys/block/*/queue/logical_block_size /sys/block/*/queue/discard_granularity
/sys/block/*/queue/discard_max_hw_bytes /sys/block/*/device/serial /sys/block/*/device/sas_address /sys/block/*/device/sas_device_handle
/sys/block/*/*/start /sys/block/*/*[0-9]/size`
	storagePaths = "/sys/block/*/holders/* /sys/block/*/*[0-9]/holders/*"
	storageLinks = "/dev/disk/by-uuid/* /dev/disk/by-id/* /dev/disk/by-label/* /dev/mapper/* /sys/block/*"
)

// mountScript measures network file systems apart from the others, since they may hang.
const mountScript sh.Script = `section mounts; grep -E '^([/\\]|[^ ]*:/)' /proc/self/mounts
section binds; grep -E '^[^ ]+ [^ ]+ [^ ]+ /[^ ]' /proc/self/mountinfo
section sizes
(IFS='
'; set -f; set --
measure() { [ $# = 0 ] || limited stat -f -c '%S %b %a %c %d %s %n' "$@"; }
for p in $(awk '$1 ~ /^\/|:\// { gsub(/\\040/, " ", $2); if ($1 ~ /^\/[^\/]/) print $2; else far = far $2 "\n" } END { printf "-\n%s", far }' /proc/self/mounts); do
	if [ "$p" = - ]; then measure "$@"; set --; else set -- "$@" "$p"; fi
done
measure "$@")
`

// diskScript asks the programs that Ansible asks, where they are installed.
const diskScript sh.Script = `if has lsblk; then section uuids; limited lsblk --list --noheadings --paths --output NAME,UUID --exclude 2; fi
if has lspci; then section pci; limited lspci -D; fi
has sg_inq && for p in /sys/block/*/device; do
	p=${p%/device}; p=${p##*/}
	section "inquiry $p"; limited sg_inq "/dev/$p"
done
`

// aliases has the other names of block devices: by kind, and then by device.
type aliases map[string]map[string][]string

func (a aliases) of(device string) object {
	all := object{}
	for kind, names := range a {
		all[kind] = names[device]
	}
	return all
}

func (a aliases) uuid(device string) string { return cmp.Or(a["uuids"][device]...) }

func storage(r *report, facts object) {
	names := aliases{"ids": {}, "labels": {}, "uuids": {}, "masters": {}}
	for _, link := range slices.Sorted(maps.Keys(r.links)) {
		if kind, ok := strings.CutPrefix(path.Dir(link), "/dev/disk/by-"); ok {
			device := path.Base(r.links[link])
			names[kind+"s"][device] = append(names[kind+"s"][device], path.Base(link))
		}
	}
	for _, p := range slices.Sorted(maps.Keys(r.paths)) {
		if dir, holder, ok := strings.Cut(p, "/holders/"); ok {
			names["masters"][path.Base(dir)] = append(names["masters"][path.Base(dir)], holder)
		}
	}
	facts["device_links"], facts["devices"], facts["mounts"] = names, devices(r, names), mounts(r, names)
}

var (
	chosenScheduler = lazyregexp.New(`\[(.*)\]`)
	serialNumber    = lazyregexp.New(`(?:Unit serial|Serial) number:\s+(\w+)`)
	pciAddress      = lazyregexp.New(`.*/([0-9a-f]{4}:[0-9a-f]{2}:[01][0-9a-f]\.[0-7])/`)
)

// identify adds what tells a disk from others of its model.
func identify(r *report, dir string, names aliases, disk object) {
	for _, key := range []string{"vendor", "model", "sas_address", "sas_device_handle"} {
		disk[key] = jinja.OrNone(r.get(dir + "/device/" + key))
	}
	if m := serialNumber().FindStringSubmatch(r.get("inquiry " + path.Base(dir))); m != nil {
		disk["serial"] = m[1]
	} else if serial := r.get(dir + "/device/serial"); serial != "" && !r.has("sg_inq") {
		disk["serial"] = serial
	}
	for _, id := range names["ids"][path.Base(dir)] {
		if wwn, ok := strings.CutPrefix(id, "wwn-"); ok {
			disk["wwn"] = wwn
		}
	}
	disk["host"] = ""
	if m := pciAddress().FindStringSubmatch(r.links[dir]); m != nil {
		disk["host"] = settings(r.get("pci"), " ")[m[1]]
	}
}

func devices(r *report, names aliases) object {
	all := object{}
	describe := func(dir string) object {
		name, size := path.Base(dir), 512*number(r.get(dir+"/size"))
		sectors := size / max(512, number(r.get(dir+"/queue/logical_block_size")))
		var holders []string
		for _, holder := range names["masters"][name] {
			if strings.HasPrefix(holder, "dm-") {
				holders = append(holders, cmp.Or(r.get("/sys/block/"+holder+"/dm/name"), holder))
			}
		}
		return object{"sectors": sectors, "size": humanSize(size), "links": names.of(name), "holders": holders}
	}
	for _, file := range r.order {
		if dir := path.Dir(file); path.Dir(dir) == "/sys/block" && path.Base(file) == "size" {
			d := describe(dir)
			identify(r, dir, names, d)
			d["removable"], d["rotational"] = r.get(dir+"/removable"), r.get(dir+"/queue/rotational")
			d["sectorsize"], d["support_discard"] = r.get(dir+"/queue/logical_block_size"), r.get(dir+"/queue/discard_granularity")
			d["virtual"], d["scheduler_mode"], d["partitions"] = 1, "", object{}
			if r.get(dir+"/queue/discard_max_hw_bytes") == "0" {
				d["support_discard"] = "0"
			}
			if m := chosenScheduler().FindStringSubmatch(r.get(dir + "/queue/scheduler")); m != nil {
				d["scheduler_mode"] = m[1]
			}
			all[path.Base(dir)] = d
		}
	}
	for _, file := range r.order {
		dir := path.Dir(file)
		if disk, ok := all[path.Base(path.Dir(dir))].(object); ok && path.Base(file) == "start" {
			p := describe(dir)
			p["start"], p["sectorsize"], p["uuid"] = r.get(file), 512, jinja.OrNone(names.uuid(path.Base(dir)))
			disk["partitions"].(object)[path.Base(dir)] = p
		}
	}
	return all
}

func humanSize(bytes int64) string {
	size, units := float64(bytes), []string{"Bytes", "KB", "MB", "GB", "TB", "PB", "EB"}
	for size >= 1024 {
		size, units = size/1024, units[1:]
	}
	return fmt.Sprintf("%.2f %s", size, units[0])
}

var octalEscape = lazyregexp.New(`\\[0-7]{3}`)

func unescape(text string) string {
	return octalEscape().ReplaceAllStringFunc(text, func(code string) string {
		c, _ := strconv.ParseUint(code[1:], 8, 8)
		return string([]byte{byte(c)})
	})
}

func mounts(r *report, names aliases) []object {
	sizes, bound := map[string][]string{}, map[string]bool{}
	for _, line := range lines(r.get("sizes")) {
		if w := strings.SplitN(line, " ", 7); len(w) == 7 {
			sizes[w[6]] = w
		}
	}
	for _, line := range lines(r.get("binds")) {
		bound[field(line, 4)] = r.has("findmnt")
	}
	uuids := settings(r.get("uuids"), " ")
	var all []object
	position := map[string]int{}
	for _, line := range lines(r.get("mounts")) {
		w := strings.Fields(line)
		if len(w) < 6 || w[2] == "none" {
			continue
		}
		device, point := unescape(w[0]), unescape(w[1])
		uuid := uuids[device]
		if uuid == "" && r.has("udevadm") {
			uuid = names.uuid(path.Base(cmp.Or(r.links[device], device)))
		}
		m := object{
			"device": device, "mount": point, "fstype": w[2], "options": unescape(w[3]) + either(bound[w[1]], ",bind", ""),
			"dump": number(w[4]), "passno": number(w[5]), "uuid": cmp.Or(uuid, "N/A"),
		}
		if s := sizes[point]; s != nil {
			block, blocks, available, inodes, free := number(s[0]), number(s[1]), number(s[2]), number(s[3]), number(s[4])
			maps.Copy(m, object{
				"block_size": number(s[5]), "block_total": blocks, "block_available": available, "block_used": blocks - available,
				"inode_total": inodes, "inode_available": free, "inode_used": inodes - free,
				"size_total": block * blocks, "size_available": block * available,
			})
		}
		if i, stacked := position[point]; stacked { // only the top one is visible
			all[i] = m
		} else {
			position[point], all = len(all), append(all, m)
		}
	}
	return all
}

// initiatorSubsets returns the names that a host has in storage networks.
func initiatorSubsets() []subset {
	return []subset{{
		names: "iscsi", files: "/etc/iscsi/initiatorname.iscsi",
		parse: func(r *report, facts object) {
			facts["iscsi_iqn"] = settings(r.get("/etc/iscsi/initiatorname.iscsi"), "=")["InitiatorName"]
		},
	}, {
		names: "nvme", files: "/etc/nvme/hostnqn",
		parse: func(r *report, facts object) {
			other := func(line string) bool { return !strings.HasPrefix(line, "nqn.") }
			facts["hostnqn"] = cmp.Or(slices.DeleteFunc(lines(r.get("/etc/nvme/hostnqn")), other)...)
		},
	}, {
		names: "fibre_channel_wwn", files: "/sys/class/fc_host/*/port_name",
		parse: func(r *report, facts object) {
			var ports []string
			for _, file := range r.order {
				if strings.HasPrefix(file, "/sys/class/fc_host/") {
					ports = append(ports, strings.TrimPrefix(r.get(file), "0x"))
				}
			}
			facts["fibre_channel_wwn"] = ports
		},
	}}
}
