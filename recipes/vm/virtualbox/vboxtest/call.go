package vboxtest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
)

// The provider tells errors apart by their result codes.
var (
	errNotFound = errors.New("code VBOX_E_OBJECT_NOT_FOUND")
	errLocked   = errors.New("code VBOX_E_INVALID_OBJECT_STATE")
	errInUse    = errors.New("code VBOX_E_OBJECT_IN_USE")
	errDenied   = errors.New("code E_ACCESSDENIED")
	errLimited  = errors.New("code E_ACCESSDENIED: The object functionality is limited")
	errNotReady = errors.New("code E_ACCESSDENIED: The object is not ready")
	errFailure  = errors.New("code NS_ERROR_FAILURE")
	errInvalid  = errors.New("code E_INVALIDARG")
	errUsage    = errors.New("the stand-in does not know this command line")
)

// exitStatus prints the error, if any, and returns the exit status for it.
func exitStatus(err error) int {
	if err == nil {
		return 0
	}
	fmt.Fprintln(os.Stderr, "VBoxManage: error:", err)
	if errors.Is(err, errUsage) {
		return 2
	}
	return 1
}

// call is one call of VBoxManage.
type call struct {
	*World
	args   []string
	values []string // the arguments that the stars of the last pattern stand for
	out    strings.Builder
	number int // of the call; 0 if calls are not counted
}

func (c *call) print(format string, args ...any) { _, _ = fmt.Fprintf(&c.out, format, args...) }

// is reports whether the command line matches a pattern, in which a star stands for
// any one argument.
func (c *call) is(pattern string) bool {
	c.values = nil
	return slices.EqualFunc(strings.Fields(pattern), c.args, func(word, arg string) bool {
		if word == "*" {
			c.values = append(c.values, arg)
		}
		return word == "*" || word == arg
	})
}

func (c *call) do() error {
	switch {
	case c.is("--version"):
		c.print("%s\n", cmp.Or(c.Version, "6.1.36r152435"))
	case c.is("list vms"):
		c.listMachines()
	case c.is("list --long vms"):
		c.listAdapters()
	case c.is("list hostonlyifs"):
		c.listInterfaces()
	case c.is("hostonlyif create"):
		c.createInterface()
	case c.is("hostonlyif remove *"):
		return c.removeInterface(c.values[0])
	case c.is("hostonlyif ipconfig * --ip * --netmask *"):
		return c.configureInterface(c.values[0], c.values[1], c.values[2])
	case c.is("createmedium disk --filename * --size * --format VDI --variant Standard"):
		return MakeDisk(c.values[0], number(c.values[1]))
	case c.is("showmediuminfo disk *"):
		return c.showDisk(c.values[0])
	case c.is("modifymedium disk * --resize *"):
		return c.resize(c.values[0], number(c.values[1]))
	case c.is("closemedium dvd *"):
		return c.unused(c.values[0])
	case c.is("closemedium disk * --delete"):
		return c.deleteDisk(c.values[0])
	case c.is("guestproperty enumerate * --patterns *"):
		return c.properties(c.Machine(c.values[0]), c.values[1])
	case c.is("guestproperty delete * *"):
		return c.Machine(c.values[0]).deleteProperty(c.values[1])
	case len(c.args) > 1 && slices.Contains(strings.Fields(machineCommands), c.args[0]):
		return c.onMachine(c.args[1])
	default:
		return errUsage
	}
	return nil
}

// machineCommands take a machine as their first argument.
const machineCommands = "showvminfo unregistervm clonevm modifyvm startvm controlvm storageattach getextradata setextradata"

func (c *call) onMachine(id string) error {
	switch m := c.Machine(id); {
	case m == nil, m.Inaccessible && id == m.Name:
		return errNotFound
	case c.is("unregistervm *"):
		return c.unregister(m)
	case m.Inaccessible:
		return errLimited
	case c.is("showvminfo * --machinereadable") && m.Unlocking > 1:
		m.Unlocking--
		return errNotReady
	case c.is("showvminfo * --machinereadable"):
		c.showVM(m)
	case c.is("clonevm * --mode all --name * --uuid * --basefolder * --register"):
		return c.clone(m, c.values[1], c.values[2], c.values[3])
	case c.args[0] == "modifyvm":
		return m.modify(c.args[2:])
	case c.is("startvm * --type headless"):
		return c.start(m)
	case c.is("controlvm * *"):
		return c.control(m, c.values[1])
	case c.is("storageattach * --storagectl * --port * --device 0 --type * --medium *"):
		return c.attach(m, c.values[1], number(c.values[2]), c.values[3], c.values[4])
	case c.is("getextradata * enumerate"):
		for _, key := range slices.Sorted(maps.Keys(m.Extra)) {
			c.print("Key: %s, Value: %s\n", key, m.Extra[key])
		}
	case c.is("setextradata * * *"):
		m.Extra = with(m.Extra, c.values[1], c.values[2])
	default:
		return errUsage
	}
	return nil
}

// with sets a key in a map that may be nil.
func with(m map[string]string, key, value string) map[string]string {
	if m == nil {
		m = map[string]string{}
	}
	m[key] = value
	return m
}

// number returns the value of a decimal or hexadecimal argument, or 0.
func number(arg string) int {
	n, _ := strconv.ParseInt(arg, 0, 32)
	return int(n)
}
