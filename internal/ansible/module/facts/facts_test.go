package facts

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// asJSON returns a result as JSON would read it.
func asJSON(v any) any {
	switch v := jinja.FromGo(v).(type) {
	case *jinja.Dict:
		all := object{}
		for key, item := range v.All {
			all[key.(string)] = asJSON(item)
		}
		return all
	case []any:
		for i, item := range v {
			v[i] = asJSON(item)
		}
		return v
	case int64:
		return float64(v)
	default:
		return v
	}
}

// expect compares the facts that a JSON object names. A key may be a path with slashes.
func expect(t *testing.T, facts any, want string) {
	t.Helper()
	var wanted object
	if err := json.Unmarshal([]byte(want), &wanted); err != nil {
		t.Fatal(err)
	}
	all := asJSON(facts)
	for name, v := range wanted {
		got := all
		for key := range strings.SplitSeq(name, "/") {
			inner, _ := got.(object)
			got = inner[key]
		}
		if !reflect.DeepEqual(got, v) {
			t.Errorf("%s is %#v, want %#v", name, got, v)
		}
	}
}

func reportOf(files map[string]string) *report {
	r := parseReport("")
	for name, text := range files {
		r.text[name], r.paths[name], r.order = text, true, append(r.order, name)
	}
	return r
}

// offline returns a host without a network, whose name needs no name server.
func offline(t *testing.T, kind string, commands map[string]string) *scratchtest.Host {
	h := scratchtest.New(t, kind, Modules(), commands)
	h.Isolate("-m", "-n", "-u")
	if r := h.Run(`mount -t sysfs sysfs /sys && hostname web1 && echo '127.0.1.1 web1.example.test web1' >"$HOME/hosts" && mount --bind "$HOME/hosts" /etc/hosts`); r.Err() != nil {
		t.Fatal(r.Err())
	}
	return h
}

func gather(h *scratchtest.Host, args scratchtest.Args) any {
	return h.Expect("setup", args, module.Result{"changed": false})["ansible_facts"]
}

func TestDistributions(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/distributions.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, f := range archive.Files {
		name, file, _ := strings.Cut(f.Name, "/")
		if file != "facts" {
			files["/"+file] = string(f.Data)
			continue
		}
		t.Run(name, func(t *testing.T) {
			r, facts := reportOf(files), object{}
			r.links[baseProduct] = r.get(baseProduct) // the archive has its target
			distribution(r, facts)
			lsb(r, facts)
			expect(t, facts, string(f.Data))
		})
		clear(files)
	}
}

func TestSubsets(t *testing.T) {
	for words, want := range map[string]string{
		"!all":                 "env dns",
		"!hardware":            "env dns",
		"all,!hardware,!env":   "dns network virtual",
		"!min":                 "",
		"!min,env":             "env",
		"!all,env,!env":        "env dns",
		"!all,!min,processor":  "hardware",
		"!all, default_ipv4":   "env dns network",
		"all,!mounts":          "env dns hardware network virtual",
		"all,!nosuch,!virtual": "env dns hardware network",
	} {
		chosen, err := choose(strings.Split(words, ","))
		var got []string
		for _, s := range chosen {
			if name := field(s.names, 0); strings.Contains("env dns hardware network virtual", name) {
				got = append(got, name)
			}
		}
		if strings.Join(got, " ") != want || err != nil {
			t.Errorf("%s: %v, %v; want %s", words, got, err, want)
		}
	}
	if _, err := choose([]string{"netwrok"}); err == nil || !strings.Contains(err.Error(), `"network"`) {
		t.Errorf("a typo gives %v", err)
	}
}

func TestSetup(t *testing.T) {
	for _, kind := range []string{"dash", "busybox"} {
		t.Run(kind, func(t *testing.T) {
			h := offline(t, kind, nil)
			h.Shell.Env = append(h.Shell.Env, "GREETING=a=b", "TZ=XYZ-2")
			for name, text := range map[string]string{
				"j.fact": `{"b": [1, true], "a": "{{ x }}"}`, "i.fact": "[s]\nKey = v\n  more\n", "x.fact": "#!/bin/sh\necho '{\"ran\": 1}'",
				"bad.fact": "nonsense", "xfails.fact": "#!/bin/sh\nexit 1", "other.txt": "{}",
			} {
				if err := os.WriteFile(filepath.Join(h.Root, name), []byte(text), either[os.FileMode](name[0] == 'x', 0o755, 0o644)); err != nil {
					t.Fatal(err)
				}
			}
			if r := h.Run(`mkdir "$HOME/a b" && mount -t tmpfs -o size=1m /dev/fake "$HOME/a b"`); r.Err() != nil {
				t.Fatal(r.Err())
			}
			facts := gather(h, scratchtest.Args{"fact_path": "~"})
			expect(t, facts, fmt.Sprintf(`{"ansible_system": "Linux", "ansible_hostname": "web1", "ansible_fqdn": "web1.example.test",
				"ansible_domain": "example.test", "ansible_user_id": "root", "ansible_user_uid": 0, "ansible_env/GREETING": "a=b",
				"ansible_date_time/tz_offset": "+0200", "ansible_default_ipv4": {}, "ansible_lo/mtu": 65536, "module_setup": true,
				"ansible_local": {"j": {"b": [1, true], "a": "{{ x }}"}, "i": {"s": {"key": "v\nmore"}}, "x": {"ran": 1},
					"bad": "error loading facts: %[1]s/bad.fact is neither JSON nor INI", "xfails": "could not read or run %[1]s/xfails.fact"}}`, h.Root))
			all := asJSON(facts).(object)
			for name := range all {
				name, own := strings.CutPrefix(name, "ansible_")
				if own && !slices.Contains(Names(), name) && !slices.Contains(all["ansible_interfaces"].([]any), any(name)) {
					t.Errorf("Names lacks %s", name)
				}
			}
			mounts := all["ansible_mounts"].([]any)
			expect(t, mounts[len(mounts)-1], fmt.Sprintf(`{"mount": "%s/a b", "device": "/dev/fake", "size_total": 1048576, "uuid": "N/A"}`, h.Root))
			for _, name := range []string{"memtotal_mb", "processor_vcpus", "processor_nproc", "uptime_seconds"} {
				if n, _ := all["ansible_"+name].(float64); n < 1 {
					t.Errorf("%s is %v", name, all["ansible_"+name])
				}
			}
			few := scratchtest.Args{"filter": []string{"hostname", "ansible_node*"}, "gather_subset": "!min,platform"}
			filtered := asJSON(gather(h, few))
			delete(filtered.(object), "discovered_interpreter_python")
			expect(t, object{"all": filtered}, `{"all": {"ansible_hostname": "web1", "ansible_nodename": "web1"}}`)
		})
	}
}

func TestNetwork(t *testing.T) {
	const links = `ip=/bin/ip
$ip link set lo up && $ip link add a-0 address 02:00:00:00:00:01 type veth peer name b.1 && $ip link add br0 type bridge &&
$ip link set b.1 master br0 && $ip link set a-0 up && $ip link set b.1 up &&
$ip addr add 203.0.113.8/25 dev a-0 label a-0:v && $ip addr add 192.0.2.5/24 brd + dev a-0 && $ip addr add 192.0.2.6/24 dev a-0 &&
$ip addr add 2001:db8::5/64 dev a-0 nodad && $ip route add default via 192.0.2.1 && $ip route add default via 203.0.113.1 metric 9 &&
$ip -6 route add default via 2001:db8::1`
	const link = `"interface": "a-0", "macaddress": "02:00:00:00:00:01", "mtu": 1500, "type": "ether"`
	for _, kind := range []string{"dash", "busybox"} {
		t.Run(kind, func(t *testing.T) {
			h := offline(t, kind, nil)
			if r := h.Run(links); r.Err() != nil {
				t.Fatal(r.Err())
			}
			facts := gather(h, scratchtest.Args{"gather_subset": "!min,network"})
			expect(t, facts, `{"ansible_br0/type": "bridge", "ansible_br0/interfaces": ["b.1"], "ansible_br0/active": false, "ansible_b.1/promisc": true,
				"ansible_lo/ipv4": {"address": "127.0.0.1", "broadcast": "", "netmask": "255.0.0.0", "network": "127.0.0.0", "prefix": "8"},
				"ansible_lo/ipv6": [{"address": "::1", "prefix": "128", "scope": "host"}], "ansible_a_0/ipv4/address": "192.0.2.5",
				"ansible_default_ipv4": {"address": "192.0.2.5", "alias": "a-0", "broadcast": "192.0.2.255", "gateway": "192.0.2.1",
					"netmask": "255.255.255.0", "network": "192.0.2.0", "prefix": "24", `+link+`},
				"ansible_default_ipv6": {"address": "2001:db8::5", "gateway": "2001:db8::1", "prefix": "64", "scope": "global", `+link+`}}`)
			expect(t, facts, `{"ansible_locally_reachable_ips/ipv4":
				["127.0.0.0/8", "127.0.0.1", "192.0.2.5", "192.0.2.6", "203.0.113.8"]}`)
			expect(t, facts, `{"ansible_a_0_v/ipv4/prefix": "25", "ansible_all_ipv4_addresses": ["203.0.113.8", "192.0.2.5", "192.0.2.6"],
				"ansible_a_0/ipv4_secondaries": [{"address": "192.0.2.6", "broadcast": "", "netmask": "255.255.255.0", "network": "192.0.2.0", "prefix": "24"}]}`)
			if r := h.Run("/bin/ip route replace default via 192.0.2.1 src 192.0.2.6"); r.Err() != nil {
				t.Fatal(r.Err())
			}
			expect(t, gather(h, scratchtest.Args{"gather_subset": "!min,network"}), `{"ansible_default_ipv4/address": "192.0.2.6"}`)
		})
	}
}

func TestParsers(t *testing.T) {
	core := func(n, socket int) string {
		return fmt.Sprintf("processor\t: %d\nphysical id\t: %d\nsiblings\t: 2\ncpu cores\t: 1\n", n, socket)
	}
	manager := func(r *report, facts object) {
		distribution(r, facts)
		packageManagerSubset().parse(r, facts)
	}
	for _, c := range []struct {
		parse func(*report, object)
		files map[string]string
		links map[string]string
		want  string
	}{
		{processors, map[string]string{"cpus": core(0, 0) + core(1, 0) + core(2, 1) + core(3, 1), "/proc/self/status": "Cpus_allowed_list:\t0-1,3"}, nil,
			`{"processor_count": 2, "processor_cores": 1, "processor_threads_per_core": 2, "processor_vcpus": 4, "processor_nproc": 3}`},
		{processors, map[string]string{"cpus": "processor\t: 0\nprocessor\t: 1"}, nil, `{"processor_count": 2, "processor_cores": 1, "processor_vcpus": 2}`},
		{dateTime, map[string]string{"date": "1704065400 +0100 CET 000123456", "zone": "CET-1CEST,M3.5.0,M10.5.0/3"}, nil,
			`{"date_time/date": "2024-01-01", "date_time/iso8601": "2023-12-31T23:30:00Z", "date_time/iso8601_basic": "20240101T003000000123",
			"date_time/weeknumber": "01", "date_time/weekday_number": "1", "date_time/tz_dst": "CEST"}`},
		{commandLine, map[string]string{"/proc/cmdline": `ro console=a console=b x="1"`}, nil,
			`{"cmdline": {"ro": true, "console": "b", "x": "\"1\""}, "proc_cmdline/console": ["a", "b"]}`},
		{resolver, map[string]string{"/etc/resolv.conf": "# x\nnameserver ::1\nnameserver 192.0.2.1\nsearch a b\noptions ndots:2 rotate"}, nil,
			`{"dns": {"nameservers": ["::1", "192.0.2.1"], "search": ["a", "b"], "options": {"ndots": "2", "rotate": true}}}`},
		{platform, map[string]string{"uname": "Linux a 6.1 #1 SMP i686", "hosts": "192.0.2.1 b.test # a\n192.0.2.2 a a.test"}, nil,
			`{"fqdn": "a.test", "architecture": "i386", "userspace_bits": "32", "kernel_version": "#1 SMP"}`},
		{selinux, map[string]string{"/sys/fs/selinux/enforce": "0", "/etc/selinux/config": "# SELINUX=x\nSELINUX=enforcing\nSELINUXTYPE=targeted"}, nil,
			`{"selinux/status": "enabled", "selinux/mode": "permissive", "selinux/config_mode": "enforcing", "selinux/type": "targeted"}`},
		{virtual, map[string]string{dmi + "sys_vendor": "QEMU", "/.dockerenv": ""}, nil,
			`{"virtualization_type": "docker", "virtualization_role": "guest", "virtualization_tech_guest": ["docker", "container", "kvm"]}`},
		{virtual, map[string]string{"container": "container", "/.dockerenv": "", "/run/systemd/container": "systemd-nspawn"}, nil,
			`{"virtualization_type": "container", "virtualization_tech_guest": ["container", "systemd-nspawn", "docker"]}`},
		{virtual, map[string]string{"/dev/kvm": ""}, nil, `{"virtualization_type": "kvm", "virtualization_role": "host"}`},
		{func(r *report, facts object) {
			for _, s := range initiatorSubsets() {
				s.parse(r, facts)
			}
		}, map[string]string{"/etc/iscsi/initiatorname.iscsi": "#InitiatorName=no\nInitiatorName=iqn.x", "/sys/class/fc_host/host1/port_name": "0x21"}, nil,
			`{"iscsi_iqn": "iqn.x", "hostnqn": "", "fibre_channel_wwn": ["21"]}`},
		{virtual, nil, nil, `{"virtualization_type": "NA", "virtualization_role": "NA", "virtualization_tech_guest": []}`},
		{serviceManager, map[string]string{"/proc/1/comm": "init", "/sbin/openrc": "", "/etc/init.d": ""}, nil, `{"service_mgr": "openrc"}`},
		{serviceManager, map[string]string{"/proc/1/comm": "bash", "programs": "systemctl"},
			map[string]string{"/sbin/init": "../lib/systemd/systemd"}, `{"service_mgr": "systemd"}`},
		{manager, map[string]string{"/etc/redhat-release": "Fedora", "/usr/bin/apt-get": "", "/usr/bin/dnf": ""},
			map[string]string{"/usr/bin/dnf": "dnf5"}, `{"pkg_mgr": "dnf5"}`},
		{manager, map[string]string{"/etc/redhat-release": "CentOS", "/usr/bin/yum": ""}, nil, `{"pkg_mgr": "yum"}`},
		{storage, map[string]string{"/sys/block/sda/size": "4194304", "/sys/block/sda/sda1/start": "2048", "/sys/block/sda/sda1/size": "2048",
			"/sys/block/sda/sda1/holders/dm-0": "", "/sys/block/dm-0/dm/name": "vg-root", "programs": "udevadm",
			"mounts": "/dev/covered / xfs ro 0 0\n/dev/mapper/vg-root / ext4 rw 0 0"},
			map[string]string{"/dev/mapper/vg-root": "../dm-0", "/dev/disk/by-uuid/u1": "../../dm-0", "/dev/disk/by-uuid/u2": "../../sda1"},
			`{"devices/sda/size": "2.00 GB", "devices/sda/partitions/sda1/holders": ["vg-root"], "devices/sda/partitions/sda1/uuid": "u2",
			"mounts": [{"device": "/dev/mapper/vg-root", "mount": "/", "fstype": "ext4", "options": "rw", "dump": 0, "passno": 0, "uuid": "u1"}]}`},
		{func(r *report, facts object) { facts["s"] = services(r) }, map[string]string{
			"units":      "ssh.service loaded active running OpenSSH\nbad.service loaded failed failed x\ngone.service not-found inactive dead running",
			"unit-files": "ssh.service enabled enabled\nbad.service enabled\nsshd.service alias -\noff.service disabled\ngetty@.service enabled",
			"aliases":    "sshd.service", "states": "active", "sysv": " [ + ]  ssh\n [ ? ]  hwclock.sh"}, nil,
			`{"s/ssh.service": {"name": "ssh.service", "state": "running", "status": "enabled", "source": "systemd"}, "s/bad.service/status": "failed",
			"s/gone.service/state": "stopped", "s/gone.service/status": "not-found", "s/sshd.service/state": "active", "s/off.service/state": "inactive",
			"s/getty@.service/state": "unknown", "s/ssh/source": "sysv", "s/hwclock.sh": null}`},
	} {
		r, facts := reportOf(c.files), object{}
		for link, target := range c.links {
			r.links[link] = target
		}
		c.parse(r, facts)
		expect(t, facts, c.want)
	}
}

func TestPackageFacts(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{
		"dpkg": "echo amd64", "dpkg-query": `printf '%s\n' 'installed a 1 amd64 amd64 libs' 'installed a 1 i386 amd64 libs' 'config-files b 2 all amd64 x'`,
		"rpm": `printf '%s\n' 'k 6 1 (none) x86_64' 'k 7 1 2 x86_64'`, "apk": "echo lib-x-1.2_p3-r4", "pacman": "exit 1",
	})
	facts := h.Expect("package_facts", scratchtest.Args{}, nil)["ansible_facts"]
	expect(t, facts, `{"packages/a": [{"name": "a", "version": "1", "arch": "amd64", "category": "libs", "origin": "", "source": "apt"}], "packages/b": null, "packages/k": null}`)
	facts = h.Expect("package_facts", scratchtest.Args{"manager": "apk,dnf,pacman", "strategy": "all"}, nil)["ansible_facts"]
	expect(t, facts, `{"packages/a": null, "packages/lib-x": [{"name": "lib-x", "version": "1.2_p3", "release": "r4", "source": "apk"}], "packages/k": [
		{"name": "k", "version": "6", "release": "1", "epoch": null, "arch": "x86_64", "source": "rpm"},
		{"name": "k", "version": "7", "release": "1", "epoch": 2, "arch": "x86_64", "source": "rpm"}]}`)
	h.Expect("package_facts", scratchtest.Args{"manager": "pacman"}, module.Result{"failed": true})
	h.Expect("package_facts", scratchtest.Args{"manager": "brew"}, module.Result{"failed": true})
}
