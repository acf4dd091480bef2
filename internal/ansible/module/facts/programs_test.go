package facts

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
)

// The expected values are those of Ansible 2.20 for the same output.
func TestFactsFromPrograms(t *testing.T) {
	h := offline(t, "dash", map[string]string{
		"capsh":  "printf '%s\\n' 'Current: =ep cap_sys_module,cap_bpf-ep' 'Current IAB: !cap_bpf'",
		"vgs":    "echo '  vg0,1,2,0,wz--n-,19.00,1.50'",
		"lvs":    "echo '  root,vg0,-wi-ao----,17.00,,,,,,,,'",
		"pvs":    "echo '  /dev/sda2,vg0,lvm2,a--,19.00,1.50'",
		"facter": `[ "$1" = --json ] && echo '{"os": {"name": "x"}, "a-b": 1}'`,
		"ohai":   `echo '{"platform": "x"}'`,
		"ethtool": `[ "$1" = -T ] && echo 'PTP Hardware Clock: 0 (SOF_TIMESTAMPING_SOFTWARE)' ||
			printf 'Features for %s:\ntx-checksumming: on\n\ttx-checksum-ipv4: off [fixed]\n' "$2"`,
	})
	expect(t, gather(h, scratchtest.Args{}), `{
		"ansible_system_capabilities": ["ep cap_sys_module", "cap_bpf-ep"], "ansible_system_capabilities_enforced": "True",
		"ansible_lvm": {"lvs": {"root": {"size_g": "17.00", "vg": "vg0"}},
			"pvs": {"/dev/sda2": {"size_g": "19.00", "free_g": "1.50", "vg": "vg0"}},
			"vgs": {"vg0": {"size_g": "19.00", "free_g": "1.50", "num_lvs": "2", "num_pvs": "1", "lvs": {"root": {"size_g": "17.00"}}}}},
		"ansible_lo/features": {"tx_checksumming": "on", "tx_checksum_ipv4": "off [fixed]"}, "ansible_lo/timestamping": ["software"],
		"ansible_lo/hw_timestamp_filters": [], "ansible_lo/phc_index": 0, "facter_os/name": "x", "facter_a_b": 1, "ohai_platform": "x"}`)
}

func TestFactsWithoutPrograms(t *testing.T) {
	facts := object{}
	describe(reportOf(map[string]string{
		devicesDir + "eth0/mtu": "1500", "/proc/1/comm": "init", "/run/systemd/system": "", "/sys/block/sda/size": "8",
	}), subsets(), facts)
	expect(t, facts, `{"ansible_system_capabilities": "N/A", "ansible_system_capabilities_enforced": "N/A", "ansible_lvm": "N/A",
		"ansible_interfaces": null, "ansible_eth0": null, "ansible_default_ipv4": null, "ansible_locally_reachable_ips": null,
		"ansible_selinux": {"status": "Missing selinux Python library"}, "ansible_selinux_python_present": false, "ansible_lsb": {},
		"ansible_service_mgr": "service", "ansible_product_name": "NA", "ansible_form_factor": "NA", "ansible_devices/sda/host": ""}`)
}

func TestFactsOfOtherMachines(t *testing.T) {
	for name, c := range map[string]struct {
		files, links map[string]string
		want         string
	}{
		"all capabilities": {files: map[string]string{"caps": "Current: =ep"},
			want: `{"ansible_system_capabilities": [], "ansible_system_capabilities_enforced": "False"}`},
		"no capabilities": {files: map[string]string{"caps": "Current: ="}, want: `{"ansible_system_capabilities": [""]}`},
		"a user's chroot": {files: map[string]string{"chroot": "77 /\next2/ext3"}, want: `{"ansible_is_chroot": true}`},
		"a user on XFS":   {files: map[string]string{"chroot": "128 /\nxfs"}, want: `{"ansible_is_chroot": false}`},
		"dmidecode": {files: map[string]string{"dmi chassis-type": "# SMBIOS\nRack", "dmi baseboard-manufacturer": "Acme"},
			want: `{"ansible_form_factor": "Rack", "ansible_board_vendor": "Acme"}`},
		"QEMU without firmware": {files: map[string]string{"emulation": "model name : QEMU Virtual CPU\nkvm 1 0"},
			want: `{"ansible_virtualization_type": "kvm", "ansible_virtualization_role": "guest",
				"ansible_virtualization_tech_host": ["kvm"]}`},
		"a disk": {
			files: map[string]string{
				"/sys/block/sda/size": "16", "/sys/block/sda/queue/logical_block_size": "4096", "/sys/block/sda/device/serial": "S1",
				"/sys/block/sda/queue/discard_granularity": "512", "/sys/block/sda/queue/discard_max_hw_bytes": "0",
				"pci": "0000:00:1f.2 SATA controller: Acme", "uuids": "/dev/sda  u1", "mounts": "/dev/sda / xfs rw 0 0",
			},
			links: map[string]string{
				"/sys/block/sda": "../devices/pci0000:00/0000:00:1f.2/ata1/block/sda", "/dev/disk/by-id/wwn-0x5": "../../sda",
			},
			want: `{"ansible_devices/sda/sectors": 2, "ansible_devices/sda/serial": "S1", "ansible_devices/sda/wwn": "0x5",
				"ansible_devices/sda/support_discard": "0", "ansible_devices/sda/host": "SATA controller: Acme", "ansible_mounts": [
				{"device": "/dev/sda", "mount": "/", "fstype": "xfs", "options": "rw", "dump": 0, "passno": 0, "uuid": "u1"}]}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, facts := reportOf(c.files), object{}
			r.links = c.links
			describe(r, subsets(), facts)
			expect(t, facts, c.want)
		})
	}
}
