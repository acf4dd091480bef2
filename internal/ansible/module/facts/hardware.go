package facts

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

const dmi = "/sys/devices/virtual/dmi/id/"

// firmware has, for each fact from SMBIOS, its file in the directory dmi and its name for dmidecode.
func firmware() [][3]string {
	all := [][3]string{
		{"bios_date", "", "bios-release-date"}, {"form_factor", "chassis_type", "chassis-type"},
		{"system_vendor", "sys_vendor", "system-manufacturer"}, {"product_name", "", "system-product-name"},
		{"product_serial", "", "system-serial-number"}, {"product_uuid", "", "system-uuid"}, {"product_version", "", "system-version"},
		{"bios_vendor", "", "bios-vendor"}, {"bios_version", "", "bios-version"}, {"board_name", "", "baseboard-product-name"},
	}
	for fact, part := range map[string]string{"board_": "baseboard-", "chassis_": "chassis-"} {
		all = append(all, [3]string{fact + "asset_tag", "", part + "asset-tag"}, [3]string{fact + "serial", "", part + "serial-number"},
			[3]string{fact + "vendor", "", part + "manufacturer"}, [3]string{fact + "version", "", part + "version"})
	}
	slices.SortFunc(all, func(a, b [3]string) int { return strings.Compare(a[0], b[0]) })
	return all
}

func hardwareSubset() subset {
	var keywords sh.Script
	for _, f := range firmware() {
		keywords += " " + sh.Script(f[2])
	}
	return subset{
		names: "hardware processor processor_cores processor_count mounts devices", needs: "platform",
		files: "/proc/meminfo /proc/uptime /proc/self/status /proc/sysinfo /sys/hypervisor/type " + dmi + "[bcps]*_* " + storageFiles,
		paths: storagePaths + " /proc/xen", links: storageLinks, programs: "findmnt udevadm sg_inq",
		script: `section cpus
grep -E '^([pP]rocessor|vendor_id|Vendor|model name|cpu|physical id|cpu cores|siblings|# processors|max thread id)[[:space:]]*:' \
	/proc/cpuinfo
section flags; grep -m 1 -E '^flags' /proc/cpuinfo
[ -e ` + dmi + `product_name ] || ! has dmidecode || for p in` + keywords + `; do
	out=$(dmidecode -s "$p") || break
	section "dmi $p"; echo "$out"
done
` + mountScript + diskScript + lvmScript,
		parse: func(r *report, facts object) {
			processors(r, facts)
			memory(r, facts)
			machine(r, facts)
			storage(r, facts)
			lvm(r, facts)
		},
	}
}

func processors(r *report, facts object) {
	names, sockets, logical := []string{}, map[string]bool{}, int64(0)
	for _, line := range lines(r.get("cpus")) {
		key, v, _ := strings.Cut(line, ":")
		v = strings.TrimSpace(v)
		switch strings.TrimSpace(key) {
		case "processor":
			names, logical = append(names, v), logical+1
		case "Processor", "vendor_id", "Vendor", "model name", "cpu":
			names = append(names, v)
		case "physical id":
			sockets[v] = true
		}
	}
	if len(names) == 0 {
		return
	}
	if _, flags, ok := strings.Cut(r.get("flags"), ":"); ok {
		facts["flags"] = strings.Fields(flags)
	}
	first := settings(r.get("cpus"), ":")
	count, cores := cmp.Or(int64(len(sockets)), logical), max(1, number(first["cpu cores"]))
	threads := int64(math.RoundToEven(float64(max(1, number(first["siblings"]))) / float64(cores)))
	vcpus := count * cores * threads // Ansible's product, which is off where the cores differ
	xen := r.paths["/proc/xen"] || r.get("/sys/hypervisor/type") == "xen"
	switch {
	case first["# processors"] != "": // s390x
		logical, threads = number(first["# processors"]), number(first["max thread id"])+1
		count, cores, vcpus = 1, logical/threads, logical
	case xen && r.get("flags") != "" && !strings.Contains(r.get("flags"), "vme"): // paravirtualized
		count, cores, threads, vcpus = logical, logical, 1, logical
	}
	facts["processor"], facts["processor_count"], facts["processor_vcpus"] = names, count, vcpus
	facts["processor_cores"], facts["processor_threads_per_core"] = cores, threads
	usable := int64(0)
	for _, span := range strings.FieldsFunc(settings(r.get("/proc/self/status"), ":")["Cpus_allowed_list"], func(c rune) bool { return c == ',' }) {
		from, to, _ := strings.Cut(span, "-")
		usable += number(cmp.Or(to, from)) - number(from) + 1
	}
	facts["processor_nproc"] = min(cmp.Or(usable, logical), logical) // the list includes processors that may be plugged in
}

func memory(r *report, facts object) {
	info := settings(r.get("/proc/meminfo"), ":")
	if len(info) == 0 {
		return
	}
	mb := func(name string) int64 { return number(info[name]) / 1024 }
	total, free, swap, swapFree := mb("MemTotal"), mb("MemFree"), mb("SwapTotal"), mb("SwapFree")
	available := free + mb("Cached") + mb("Buffers")
	facts["memtotal_mb"], facts["memfree_mb"], facts["swaptotal_mb"], facts["swapfree_mb"] = total, free, swap, swapFree
	facts["memory_mb"] = object{
		"real":    object{"total": total, "free": free, "used": total - free},
		"nocache": object{"free": available, "used": total - available},
		"swap":    object{"total": swap, "free": swapFree, "used": swap - swapFree, "cached": mb("SwapCached")},
	}
}

func machine(r *report, facts object) {
	for _, f := range firmware() {
		facts[f[0]] = cmp.Or(r.get(dmi+cmp.Or(f[1], f[0])), "NA")
		if decoded, ok := r.text["dmi "+f[2]]; ok {
			facts[f[0]] = strings.Join(slices.DeleteFunc(lines(decoded), func(line string) bool { return line[0] == '#' }), "")
		}
	}
	if system := settings(r.get("/proc/sysinfo"), ":"); len(system) > 0 { // s390x
		facts["system_vendor"], facts["product_name"] = cmp.Or(system["Manufacturer"], "NA"), cmp.Or(system["Type"], "NA")
		facts["product_serial"] = cmp.Or(strings.TrimLeft(system["Sequence Code"], "0"), "NA")
	}
	// The chassis types of SMBIOS.
	chassis := strings.Split("Unknown,Other,Unknown,Desktop,Low Profile Desktop,Pizza Box,Mini Tower,Tower,Portable,Laptop,Notebook,Hand Held,"+
		"Docking Station,All In One,Sub Notebook,Space-saving,Lunch Box,Main Server Chassis,Expansion Chassis,Sub Chassis,Bus Expansion Chassis,"+
		"Peripheral Chassis,RAID Chassis,Rack Mount Chassis,Sealed-case PC,Multi-system,CompactPCI,AdvancedTCA,Blade,Blade Enclosure,Tablet,"+
		"Convertible,Detachable,IoT Gateway,Embedded PC,Mini PC,Stick PC", ",")
	if kind := r.get(dmi + "chassis_type"); number(kind) >= int64(len(chassis)) {
		facts["form_factor"] = "unknown (" + kind + ")"
	} else if kind != "" {
		facts["form_factor"] = chassis[max(0, number(kind))]
	}
	if seconds, _, ok := strings.Cut(r.get("/proc/uptime"), "."); ok {
		facts["uptime_seconds"] = number(seconds)
	}
}
