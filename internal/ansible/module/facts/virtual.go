package facts

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

func virtualSubset() subset {
	return subset{
		names: "virtual virtualization_type virtualization_role virtualization_tech_guest virtualization_tech_host", parse: virtual,
		files: "/proc/1/cgroup /run/systemd/container /proc/xen/capabilities " +
			dmi + "product_name " + dmi + "product_family " + dmi + "sys_vendor " + dmi + "bios_vendor",
		paths: "/.dockerenv /.dockerinit /proc/vz /proc/bc /proc/lve /proc/xen /dev/kvm",
		script: `section container; [ -r /proc/1/environ ] && tr '\0' '\n' </proc/1/environ | grep -E '^container=.|container=(lxc|podman)'
section emulation
grep -hE -m 3 '^(kvm|vboxdrv|virtio) |^model name.*(QEMU Virtual CPU|UML)|^machine.*emulated by qemu|^vendor_id.*(User Mode|IBM/S390)' \
	/proc/cpuinfo /proc/modules
if has dmidecode; then section product; dmidecode -s system-product-name; fi
if [ -e /proc/sysinfo ] && has lscpu; then section lscpu; lscpu; fi
`}
}

// technologies collects what a host runs in, and what it can run. The first decides its type and role.
type technologies struct {
	kind, role   string
	guests, host []string
}

func (t *technologies) decide(kind, role string, found bool) {
	if found && t.kind == "" {
		t.kind, t.role = kind, role
	}
}

func (t *technologies) add(to *[]string, name, role string, found bool) {
	if found && name != "" && !slices.Contains(*to, name) {
		*to = append(*to, name)
		t.decide(name, role, true)
	}
}

func (t *technologies) runsIn(name string, found bool) { t.add(&t.guests, name, "guest", found) }
func (t *technologies) runs(name string, found bool)   { t.add(&t.host, name, "host", found) }

func among(name string, all ...string) bool { return slices.Contains(all, name) }

// virtual follows Ansible's order, in which the innermost technology usually comes first.
func virtual(r *report, facts object) {
	var t technologies
	t.containers(r)
	t.runs("xen", strings.Contains(r.get("/proc/xen/capabilities"), "control_d"))
	t.decide("xen", "guest", r.paths["/proc/xen"])
	t.firmware(r)
	t.kernel(r)
	t.runsIn("VMware", strings.Contains(r.get("product"), "VMware"))
	t.runsIn("bhyve", strings.Contains(r.get("product"), "BHYVE"))
	t.runs("kvm", r.paths["/dev/kvm"])
	t.decide("NA", "NA", true)
	facts["virtualization_type"], facts["virtualization_role"] = t.kind, t.role
	facts["virtualization_tech_guest"], facts["virtualization_tech_host"] = t.guests, t.host
}

var dockerGroup = lazyregexp.New(`/docker(/|-[0-9a-f]+\.scope)`)

func (t *technologies) containers(r *report) {
	groups, variables, manager := r.get("/proc/1/cgroup"), r.get("container"), r.get("/run/systemd/container")
	t.runsIn("docker", dockerGroup().MatchString(groups))
	t.runsIn("lxc", strings.Contains(groups, "/lxc/") || strings.Contains(groups, "/machine.slice/machine-lxc"))
	t.runsIn("containerd", strings.Contains(groups, "/system.slice/containerd.service"))
	t.runsIn("lxc", strings.Contains(variables, "container=lxc"))
	t.runsIn("podman", strings.Contains(variables, "container=podman"))
	t.runsIn("container", variables != "")
	if r.paths["/proc/vz"] && !r.paths["/proc/lve"] {
		t.runs("openvz", r.paths["/proc/bc"])
		t.runsIn("openvz", !r.paths["/proc/bc"])
		t.kind = "openvz"
	}
	t.runsIn(manager, true)
	t.runsIn("docker", r.paths["/.dockerenv"] || r.paths["/.dockerinit"])
	t.runsIn("container", len(t.guests) > 0)
}

func (t *technologies) firmware(r *report) {
	product, vendor, bios := r.get(dmi+"product_name"), r.get(dmi+"sys_vendor"), r.get(dmi+"bios_vendor")
	rhv := r.get(dmi+"product_family") == "RHV"
	t.runsIn("kvm", among(product, "KVM", "KVM Server", "Bochs", "AHV", "CloudStack KVM Hypervisor"))
	t.runsIn("oVirt", vendor == "oVirt")
	t.runsIn(either(rhv, "RHV", "RHEV"), vendor == "Red Hat" && (rhv || product == "RHEV Hypervisor"))
	t.runsIn("VMware", strings.HasPrefix(product, "VMware"))
	t.runsIn("openstack", among(product, "OpenStack Compute", "OpenStack Nova"))
	t.runsIn("xen", bios == "Xen")
	t.runsIn("virtualbox", bios == "innotek GmbH")
	t.runsIn("kvm", among(bios, "Amazon EC2", "DigitalOcean", "Hetzner", "Linode") ||
		among(vendor, "QEMU", "Amazon EC2", "DigitalOcean", "Google", "Scaleway", "Nutanix"))
	t.runsIn("KubeVirt", vendor == "KubeVirt")
	t.runsIn("VirtualPC", vendor == "Microsoft Corporation")
	t.runsIn("parallels", vendor == "Parallels Software International Inc.")
	t.runsIn("openstack", vendor == "OpenStack Foundation")
}

// kernel goes by the processor and the loaded modules.
func (t *technologies) kernel(r *report) {
	seen := "\n" + r.get("emulation")
	has := func(text string) bool { return strings.Contains(seen, text) }
	t.runsIn("kvm", has("QEMU Virtual CPU") || has("emulated by qemu"))
	t.runsIn("uml", has("User Mode") || has("UML"))
	if has("IBM/S390") {
		_, asked := r.text["lscpu"]
		hypervisor := either(asked, settings(r.get("lscpu"), ":")["Hypervisor"], "ibm_systemz")
		t.decide(hypervisor, "guest", hypervisor != "" && hypervisor != "PR/SM")
		t.add(&t.guests, "PR/SM", "LPAR", true)
		t.runsIn(hypervisor, true)
	}
	t.runs("kvm", has("\nkvm "))
	t.runs("virtualbox", has("\nvboxdrv "))
	t.add(&t.host, "kvm", "guest", has("\nvirtio "))
}
