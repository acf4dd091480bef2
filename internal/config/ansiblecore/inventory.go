package ansiblecore

import (
	"encoding/json"
	"path/filepath"
	"slices"
)

// inventoryMain runs ansible-inventory with further arguments from stdin, and hands it each vault
// password through a pipe. It drops the working directory from the path before it imports anything.
//
// Since 2.22, Ansible replaces registered secrets in what it prints. Hosts need the real values, so the listing
// bypasses that, and names them in _meta.secrets.
const inventoryMain = `import sys
sys.path[:] = [entry for entry in sys.path if entry]
import base64, json, os
private = json.load(sys.stdin.buffer)
if private["package"]:
    sys.path.append(os.path.dirname(private["package"]))
sys.argv = ["ansible-inventory"] + sys.argv[1:] + (private["args"] or [])
for password in private["passwords"] or []:
    source, sink = os.pipe()
    os.write(sink, base64.b64decode(password))
    os.close(sink)
    sys.argv.append("--vault-password-file=/dev/fd/%d" % source)
from ansible.cli import inventory
registry = sys.modules.get("ansible.module_utils.secrets")
if registry:
    tracker, dump = registry._secret_masker.track_new_secrets(), inventory.InventoryCLI.dump
    def show(listing):
        listing = json.loads(dump(listing))
        listing["_meta"]["secrets"] = sorted(tracker.flush())
        print(json.dumps(listing), flush=True)
        sys.exit()
    inventory.InventoryCLI.dump = staticmethod(show)
if private["bare"]:
    from ansible.inventory import manager
    nothing = lambda *_args: {}
    inventory.get_vars_from_path = inventory.get_vars_from_inventory_sources = manager.get_vars_from_inventory_sources = nothing
inventory.main()
`

// InventoryCommand returns the command line and the standard input that run ansible-inventory. The
// private arguments and the vault passwords appear in no process list, environment or file. With bare, the listing
// lacks the values of vars plugins, although an inventory plugin can still ask for them.
func (c *Installation) InventoryCommand(args, private, vaultPasswords []string, bare bool) (command []string, stdin []byte) {
	if len(private)+len(vaultPasswords) == 0 && !bare && c.Release().Before("2.22") {
		return append([]string{filepath.Join(c.Bin, "ansible-inventory")}, args...), nil
	}
	var passwords [][]byte // they need not be UTF-8
	for _, password := range vaultPasswords {
		if password != "" { // Ansible rejects it
			passwords = append(passwords, []byte(password))
		}
	}
	stdin, _ = json.Marshal(map[string]any{"args": private, "passwords": passwords, "package": c.Package, "bare": bare}) // these types cannot fail
	return slices.Concat(c.Python, []string{"-c", inventoryMain}, args), stdin
}
